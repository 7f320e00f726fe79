package org.consulkv.rollout;

/// The waves in which the instances that read one folder load a change: a canary, then up to a
/// quarter of all, then the rest. [Turn] decides who is in which.
public final class Waves {

  /// The wave of an instance that has waited for no other: it had failed before the change, is in
  /// maintenance, has started with the change, or ignores the waves.
  public static final int NONE = 0;

  static final int CANARY = 1;
  static final int QUARTER = 2;
  static final int REST = 3;

  private Waves() {}

  /// Returns the wave that is open when so many instances have proven the change.
  static int after(long proofs, int instances) {
    if (proofs == 0) {
      return CANARY;
    }
    return proofs < reach(QUARTER, instances) ? QUARTER : REST;
  }

  /// Returns how many instances a wave and those before it have.
  static int reach(int wave, int instances) {
    return switch (wave) {
      case CANARY -> 1;
      case QUARTER -> Math.max(2, Math.ceilDiv(instances, 4));
      default -> instances;
    };
  }

  /// Returns how many instances may be out of discovery for a change at one time.
  static int maxRestarting(int instances) {
    return Math.max(1, instances / 4);
  }
}
