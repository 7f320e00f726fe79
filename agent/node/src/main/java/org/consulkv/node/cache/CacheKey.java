package org.consulkv.node.cache;

/// A key that reports its size. Any object can be a key; one that may be long must implement this
/// interface, so that it counts for the limit of memory.
public interface CacheKey {
  /// Approximate memory of the key in bytes.
  long bytes();
}
