package org.consulkv.state.history;

/// A state in the past: that after an index, or that at a time.
///
/// @param value an index, or milliseconds since 1970
public record HistoryPoint(boolean isTime, long value) {
  public static final HistoryPoint NOW = ofTime(Long.MAX_VALUE);

  public static HistoryPoint ofIndex(long index) {
    return new HistoryPoint(false, index);
  }

  public static HistoryPoint ofTime(long millis) {
    return new HistoryPoint(true, millis);
  }
}
