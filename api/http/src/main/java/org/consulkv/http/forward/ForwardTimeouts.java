package org.consulkv.http.forward;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.request.QueryString;
import org.consulkv.server.engine.blocking.WaitTimes;
import org.consulkv.server.engine.error.ApiException;

/// How long to wait for the response of another agent.
///
/// @param rpcClientTimeout time limit of requests that do not block, `limits.rpc_client_timeout`
/// @param waits how long blocking queries wait
public record ForwardTimeouts(Supplier<Duration> rpcClientTimeout, WaitTimes waits) {
  Duration ofWrites() {
    return rpcClientTimeout.get();
  }

  /// @param requested the wait of a blocking query
  Duration ofWait(Duration requested) {
    return waits.longest(requested).plus(ofWrites());
  }

  Duration of(QueryString query) {
    if (query.isEmpty() || query.first("index").isEmpty()) {
      return ofWrites();
    }
    try {
      return ofWait(ReadOptions.of(query).maxWait());
    } catch (ApiException e) {
      return ofWait(waits.maxWait()); // the other agent returns the error
    }
  }
}
