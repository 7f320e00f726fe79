package org.consulkv.consulrpc.api;

import java.time.Duration;
import java.util.regex.Pattern;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;

/// The answer of the HTTP API.
///
/// @param index `X-Consul-Index`; 0 if there is none
/// @param lines the header lines, each with its line end
/// @param body compact JSON, or the text of an error
public record ApiResponse(int status, long index, String lines, Bytes body) {
  /// The beginnings of errors that Consul's agent adds itself.
  private static final Pattern ADDED_BY_AGENTS =
      Pattern.compile(
          "^(rpc error making call: ){0,4}(Permission denied: (rpc error making call: )?(?=ACL"
              + " bootstrap))?");

  /// The value of a header, whose name is spelled as the API sends it; empty if there is none.
  public String header(String name) {
    String all = "\n" + lines;
    int start = all.indexOf("\n" + name + ": ");
    return start < 0 ? "" : all.substring(start + name.length() + 3, all.indexOf('\r', start));
  }

  /// True for a response that does not say, as those to writes.
  public boolean knownLeader() {
    return !header("X-Consul-Knownleader").equals("false");
  }

  public Duration lastContact() {
    String millis = header("X-Consul-Lastcontact");
    return Duration.ofMillis(millis.isEmpty() ? 0 : Long.parseLong(millis));
  }

  /// Returns this response if its status is 200.
  ///
  /// @throws RpcException with the text of the error
  public ApiResponse requireOk() {
    if (status == 200) {
      return this;
    }
    String text = ADDED_BY_AGENTS.matcher(body.toUtf8()).replaceFirst("");
    if (status == 500 && text.strip().equals(ErrorTexts.NO_LEADER)) {
      throw new RpcException(Reason.NO_LEADER, ErrorTexts.NO_LEADER);
    }
    throw new RpcException(
        Reason.REFUSED,
        status == 429
            ? "RPC rate limit exceeded: " + text
            : text.isBlank() ? "status " + status : text);
  }
}
