package org.consulkv.base.check;

/// What `discard_check_output` leaves of an output: the fixed texts that change the effect of a
/// failure.
public final class DiscardedOutput {
  private DiscardedOutput() {}

  public static String of(String output) {
    if (PresenceOutput.matches(output)) {
      return output;
    }
    return StartingOutput.matches(output) ? StartingOutput.TEXT : "";
  }
}
