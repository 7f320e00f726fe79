package org.consulkv.server.discovery.checks;

import java.time.Duration;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.Check;

/// A heartbeat for a TTL check, or the loss of its presence.
///
/// @param request identifies the presence request that this heartbeat opens, or whose loss it
///   reports; empty for an ordinary heartbeat
/// @param age how long ago the status was observed
/// @param readIndex zero, or the index of a read that has preceded this opening. The opening is
///   refused if that read has missed another one
/// @param abandoned whether the client had closed its connection when an agent read the heartbeat
public record Beat(
    String status, String output, String request, Duration age, long readIndex, boolean abandoned) {
  private static final int MAX_REQUEST_LENGTH = 64;
  private static final Duration MAX_AGE = Duration.ofDays(3650);

  /// An ordinary heartbeat.
  public static Beat of(String status, String output) {
    return new Beat(status, output, "", Duration.ZERO, 0, false);
  }

  public static Beat loss(String request, Duration age) {
    return new Beat(Check.CRITICAL, PresenceOutput.LOST, request, age, 0, false);
  }

  /// The same heartbeat as the start of a presence request.
  public Beat opening(String id) {
    return new Beat(status, output, id, age, readIndex, abandoned);
  }

  public Beat unlessOpenedAfter(long index) {
    return new Beat(status, output, request, age, index, abandoned);
  }

  public Beat withAge(Duration other) {
    return new Beat(status, output, request, other, readIndex, abandoned);
  }

  public Beat asAbandoned() {
    return new Beat(status, output, request, age, readIndex, true);
  }

  public Beat withOutput(String other) {
    return new Beat(status, other, request, age, readIndex, abandoned);
  }

  /// Refuses an abandoned heartbeat that would undo a loss of presence, because the client may have
  /// sent it before it died. Otherwise it counts, because some clients never await a response.
  ///
  /// @throws ApiException if it would do that to a check with this status and output
  public void requireNoRevival(String currentStatus, String currentOutput) {
    if (abandoned && !status.equals(Check.CRITICAL) && of(currentStatus, currentOutput).isLoss()) {
      throw ApiException.refused(
          "the presence of the check was lost; keep the connection of the next heartbeat open until"
              + " its response");
    }
  }

  public boolean isLoss() {
    return status.equals(Check.CRITICAL) && PresenceOutput.matches(output);
  }

  boolean isOpening() {
    return !request.isEmpty() && !isLoss();
  }

  /// @throws ApiException if it is invalid
  public void validate() {
    ResultValidator.requireStatus(status);
    ResultValidator.requireShort(output);
    if (request.length() > MAX_REQUEST_LENGTH) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid id of a presence request: too long");
    }
    if (age.isNegative() || age.compareTo(MAX_AGE) > 0) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid age of a heartbeat: out of range");
    }
  }
}
