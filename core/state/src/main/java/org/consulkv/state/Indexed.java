package org.consulkv.state;

/// The result of a query and its index, which the API reports as `X-Consul-Index`. The index is at
/// least 1; a later change of the result has a greater one.
public record Indexed<T>(long index, T value) {}
