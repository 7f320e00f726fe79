package org.consulkv.ports;

/// The Java heap. Tests provide their own.
///
/// Threading: thread-safe.
public interface Heap {
  /// Maximum size of the heap.
  long maxBytes();

  /// Size of all objects, including garbage.
  long usedBytes();

  /// Size of all objects that survived the last garbage collection of the old generation; 0 before
  /// the first.
  long liveBytes();

  /// Runs a full garbage collection, which stops all threads.
  void collect();
}
