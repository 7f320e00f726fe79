package org.consulkv.protocol.lock;

/// The keys are in use for another kind of lock, or with another limit.
public final class LockConflict extends IllegalStateException {
  private final String consulText;

  LockConflict(String message, String consulText) {
    super(message);
    this.consulText = consulText;
  }

  /// What Consul's `consul lock` says.
  public String consulText() {
    return consulText;
  }
}
