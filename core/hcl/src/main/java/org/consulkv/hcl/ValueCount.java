package org.consulkv.hcl;

/// Counts the values that a parser builds from one text.
///
/// Threading: confined to one thread.
final class ValueCount {
  private final int limit;
  private int count;

  ValueCount(int limit) {
    this.limit = limit;
  }

  void add() throws SyntaxException {
    if (++count > limit) {
      throw new SyntaxException("the text has more than " + limit + " values");
    }
  }
}
