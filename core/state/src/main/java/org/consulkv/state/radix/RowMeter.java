package org.consulkv.state.radix;

/// Counts the rows that one evaluation visits, and stops it at a limit. The count estimates both
/// its time and the memory of its result, and is the same on all servers.
///
/// Threading: confined to the evaluating thread until it is stopped; then it changes no more.
public final class RowMeter {
  /// The memory of a result that one row stands for.
  public static final int ROW_BYTES = 8;

  /// Counts nothing.
  public static final RowMeter NONE = new RowMeter(0);

  static {
    NONE.stop();
  }

  private final long limit;
  private long rows;
  private boolean stopped;

  /// An evaluation has visited more rows than its limit.
  public static final class Exceeded extends RuntimeException {
    private Exceeded() {
      super("too many rows", null, false, false);
    }
  }

  public RowMeter(long limit) {
    this.limit = limit;
  }

  /// @throws Exceeded if the limit is exceeded
  public void add(long count) {
    if (!stopped) {
      rows += count;
      if (rows > limit) {
        throw new Exceeded();
      }
    }
  }

  /// Ends the counting, because a result may read further rows while it is sent.
  ///
  /// @return the number of rows
  public long stop() {
    stopped = true;
    return rows;
  }
}
