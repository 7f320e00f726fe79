package org.consulkv.base.check;

/// The output of a check that has not succeeded yet in its grace period. Agents write it, and
/// servers recognize it, so that they delete no key because of such a check.
public final class GraceOutput {
  private static final String PREFIX = "Ignored in the grace period";

  private GraceOutput() {}

  /// @param failure empty if outputs are discarded
  public static String of(String failure) {
    return failure.isEmpty() ? PREFIX : PREFIX + ": " + failure;
  }

  public static boolean matches(String output) {
    return output.startsWith(PREFIX);
  }
}
