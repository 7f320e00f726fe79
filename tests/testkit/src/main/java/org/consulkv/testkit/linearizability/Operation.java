package org.consulkv.testkit.linearizability;

/// An operation on a register, as its client observed it. Values are numbers, [#ABSENT] for none;
/// no other value is written twice.
///
/// @param startNanos before the request was sent
/// @param endNanos after the outcome was known, or [#NEVER]
public record Operation(String client, Action action, long startNanos, long endNanos) {
  public static final int ABSENT = 0;

  /// End of an operation of unknown outcome: it may take effect at any time after its start, or
  /// never.
  public static final long NEVER = Long.MAX_VALUE;

  public Operation {
    if (startNanos >= endNanos) {
      throw new IllegalArgumentException("ends before it starts");
    }
  }

  public boolean known() {
    return endNanos != NEVER;
  }

  /// An operation and its result.
  public sealed interface Action {
    /// Whether this result is possible with this current value.
    boolean fits(int value);

    /// The value afterwards.
    int after(int value);

    /// Whether it can change the value.
    default boolean changes() {
      return true;
    }
  }

  /// A read that returned this value.
  public record Read(int value) implements Action {
    @Override
    public boolean fits(int current) {
      return current == value;
    }

    @Override
    public int after(int current) {
      return current;
    }

    @Override
    public boolean changes() {
      return false;
    }
  }

  /// An unconditional write; a delete writes [#ABSENT].
  public record Write(int value) implements Action {
    @Override
    public boolean fits(int current) {
      return true;
    }

    @Override
    public int after(int current) {
      return value;
    }
  }

  /// A successful check-and-set.
  public record Swap(int expected, int value) implements Action {
    @Override
    public boolean fits(int current) {
      return current == expected;
    }

    @Override
    public int after(int current) {
      return value;
    }
  }

  /// A successful conditional delete. As in Consul, deleting a missing key succeeds with any index.
  public record Clear(int expected) implements Action {
    @Override
    public boolean fits(int current) {
      return current == expected || current == ABSENT;
    }

    @Override
    public int after(int current) {
      return ABSENT;
    }
  }

  /// The end of a session, which frees the lock only if the session holds it.
  public record Free(int held) implements Action {
    @Override
    public boolean fits(int current) {
      return true;
    }

    @Override
    public int after(int current) {
      return current == held ? ABSENT : current;
    }
  }

  /// A check-and-set that failed because of another value.
  public record RefusedSwap(int expected) implements Action {
    @Override
    public boolean fits(int current) {
      return current != expected;
    }

    @Override
    public int after(int current) {
      return current;
    }

    @Override
    public boolean changes() {
      return false;
    }
  }
}
