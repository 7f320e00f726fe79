package org.consulkv.state;

import java.util.function.Function;

/// The result of a query and its index, which the API reports as `X-Consul-Index`. The index is at
/// least 1; a later change of the result has a greater one.
public record Indexed<T>(long index, T value) {
  /// Another value with the same index.
  public <R> Indexed<R> map(Function<T, R> function) {
    return new Indexed<>(index, function.apply(value));
  }
}
