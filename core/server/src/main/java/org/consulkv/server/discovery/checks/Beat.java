package org.consulkv.server.discovery.checks;

import java.time.Duration;
import org.consulkv.ports.PresenceOutput;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.Check;

/// A heartbeat for a TTL check, or the loss of its presence.
///
/// @param request identifies the presence request that this heartbeat opens, or whose loss it
///   reports; empty for an ordinary heartbeat
/// @param age how long ago the status was observed
public record Beat(String status, String output, String request, Duration age) {
  private static final int MAX_REQUEST_LENGTH = 64;

  /// An ordinary heartbeat.
  public static Beat of(String status, String output) {
    return new Beat(status, output, "", Duration.ZERO);
  }

  public static Beat loss(String request, Duration age) {
    return new Beat(Check.CRITICAL, PresenceOutput.LOST, request, age);
  }

  /// The same heartbeat as the start of a presence request.
  public Beat opening(String id) {
    return new Beat(status, output, id, age);
  }

  public boolean isLoss() {
    return status.equals(Check.CRITICAL) && PresenceOutput.matches(output);
  }

  /// @throws ApiException if it is invalid
  public void validate() {
    ResultValidator.requireStatus(status);
    ResultValidator.requireShort(output);
    if (request.length() > MAX_REQUEST_LENGTH) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid id of a presence request: too long");
    }
  }
}
