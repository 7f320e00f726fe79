package org.consulkv.protocol.http;

import java.time.Duration;

/// Carries requests to an agent: on sockets for the command line and the Java client, and in
/// virtual time for the simulator. All protocols are written against it.
///
/// Threading: thread-safe; calls block.
public interface Transport {
  /// Every agent refuses a `GET` of this path at once, without asking a server: ours with 405, or
  /// with 403 if it is blocked, and Consul's with 404.
  String PROBE = "/v1/kv-renew/probe";

  /// Sends a request, and returns when the status and the headers of its response have arrived. It
  /// accepts any status. Before that, it may wait out refusals, and try other agents.
  ///
  /// @throws ClientError if there is no response
  Response send(Request request);

  ClientClock clock();

  /// Pays for the retries that the protocols add to those of [#send].
  default RetryBudget retryBudget() {
    return RetryBudget.UNLIMITED;
  }

  /// The current secret of the token; empty for none.
  String token();

  /// Returns a transport whose requests fail if they take longer, including the whole response. The
  /// wait of a blocking query comes on top.
  Transport withTimeout(Duration limit);

  /// Returns a transport for lookups that only improve a message.
  default Transport forHints() {
    return withTimeout(Duration.ofSeconds(2));
  }

  /// Returns the error to throw for a response that its caller did not expect.
  default ClientError unexpected(Response response, ClientError error) {
    return error;
  }

  /// Learns that a response has no results.
  default void recordEmpty(Response response) {}

  /// Learns of a result in a stream for which failing checks were ignored.
  default void recordBelowThreshold() {}

  /// @param path percent-encoded, starting with `/v1`
  default Request request(String method, String path) {
    return new Request(this, method, path);
  }

  default Request get(String path) {
    return request("GET", path);
  }

  default Request put(String path) {
    return request("PUT", path);
  }

  default Request post(String path) {
    return request("POST", path);
  }

  default Request delete(String path) {
    return request("DELETE", path);
  }
}
