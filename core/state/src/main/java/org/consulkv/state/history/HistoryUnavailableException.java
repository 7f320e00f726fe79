package org.consulkv.state.history;

/// The caller asked for a state that the history does not have.
public final class HistoryUnavailableException extends RuntimeException {
  /// Why a state is not available.
  public enum Reason {
    DISABLED,
    FUTURE_INDEX,
    NOT_RETAINED
  }

  private final Reason reason;

  public HistoryUnavailableException(Reason reason) {
    super(reason.name(), null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
