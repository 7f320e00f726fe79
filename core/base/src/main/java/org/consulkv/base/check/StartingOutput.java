package org.consulkv.base.check;

/// The output of a check that is critical only because its program is not ready yet. The activity
/// log does not report that as a failure.
///
/// Servers recognize the text when they apply the log, so it must never change.
public final class StartingOutput {
  public static final String TEXT = "The program is starting";

  private StartingOutput() {}

  /// Alias checks put a prefix before the text. A TTL that expires is a failure, also during the
  /// start.
  public static boolean matches(String output) {
    return output.endsWith(TEXT) && !output.contains(ExpiredOutput.EXPIRED);
  }
}
