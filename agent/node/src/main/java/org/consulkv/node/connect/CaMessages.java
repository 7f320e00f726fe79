package org.consulkv.node.connect;

import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.connect.CaCalls.SignResult;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.mesh.ca.CaClient.Signed;

/// Converts the results of the certificate authority to and from the responses of `ca_calls.proto`.
final class CaMessages {
  private CaMessages() {}

  static Bytes encode(Signed signed) {
    return CaCalls.SIGN_RESULT.toBytes(new SignResult(Optional.of(signed), "", ""));
  }

  /// Encodes the two refusals that callers must distinguish from others, and throws all others.
  static Bytes refusal(ApiException error) {
    String message = String.valueOf(error.getMessage());
    return CaCalls.SIGN_RESULT.toBytes(
        switch (error.kind()) {
          case FORBIDDEN -> new SignResult(Optional.empty(), message, "");
          case TOO_MANY_REQUESTS -> new SignResult(Optional.empty(), "", message);
          default -> throw error;
        });
  }

  /// @throws ApiException if the response is a refusal
  static Signed signed(SignResult result) {
    if (!result.denial().isEmpty()) {
      throw new ApiException(ErrorKind.FORBIDDEN, result.denial());
    }
    if (!result.rateLimit().isEmpty()) {
      throw new ApiException(ErrorKind.TOO_MANY_REQUESTS, result.rateLimit());
    }
    return result
        .signed()
        .filter(signed -> !signed.chain().isEmpty())
        .orElseThrow(() -> new ApiException(ErrorKind.REFUSED, "malformed certificate message"));
  }
}
