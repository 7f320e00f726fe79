package org.consulkv.server.engine.operation;

/// Converts the filtered result of a read into a front end's response. Implement it as a record:
/// equal reads with equal encoders share the response.
///
/// @param <R> the response, which must be thread-safe
public interface ResultEncoder<T, R> {
  /// Returns results as they are.
  static <T> ResultEncoder<T, T> none() {
    return new None<>();
  }

  /// See [#none].
  record None<T>() implements ResultEncoder<T, T> {
    @Override
    public T encode(T value, boolean filtered) {
      return value;
    }
  }

  /// @param filtered whether something was left out that the caller may not read
  R encode(T value, boolean filtered);

  /// Adds to a response that its read has [ignored failing
  /// checks][ReadContext#reportBelowThreshold], if the protocol can say so.
  default R belowThreshold(R response) {
    return response;
  }

  /// Whether `filtered` reports what a filter removed after the evaluation. That must not happen if
  /// the caller selects by content: it would learn whether hidden data matches.
  default boolean reportsRemoval() {
    return false;
  }
}
