package org.consulkv.cache.view;

/// Reports that a view cannot answer a reader. Its request must be forwarded, so that a server
/// answers it or the router says why none can.
public final class NoViewException extends RuntimeException {
  private final boolean isOutage;

  private NoViewException(String reason, boolean isOutage) {
    super(reason, null, false, false);
    this.isOutage = isOutage;
  }

  /// For a view that a server or this agent has refused or ended.
  static NoViewException refused(String reason) {
    return new NoViewException(reason, false);
  }

  static NoViewException outage(String reason) {
    return new NoViewException(reason, true);
  }

  /// Whether no server has answered in time.
  public boolean isOutage() {
    return isOutage;
  }
}
