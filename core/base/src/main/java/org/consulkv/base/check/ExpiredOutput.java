package org.consulkv.base.check;

/// The output of a check whose TTL has expired. It keeps the last output, which often says why the
/// heartbeats have stopped.
public final class ExpiredOutput {
  static final String EXPIRED = "TTL expired";

  private ExpiredOutput() {}

  public static boolean matches(String output) {
    return output.startsWith(EXPIRED);
  }

  /// Returns an output that never ends with [PresenceOutput#LOST], because an expiry must end
  /// sessions.
  public static String after(String last) {
    if (last.endsWith(PresenceOutput.LOST)) {
      return EXPIRED + " (" + last + ")";
    }
    if (last.isEmpty()) {
      return EXPIRED;
    }
    return matches(last) ? last : EXPIRED + " (last output before timeout follows): " + last;
  }
}
