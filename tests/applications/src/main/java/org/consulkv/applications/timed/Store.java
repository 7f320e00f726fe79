package org.consulkv.applications.timed;

import java.util.function.Consumer;

/// One client of a library. Keys have no leading slash.
///
/// Threading: thread-safe.
interface Store {
  /// Ends a watch or a lock.
  interface Ending {
    void end() throws Exception;
  }

  /// Writes a key that may not exist.
  default void create(String key, byte[] value) throws Exception {
    put(key, value);
  }

  /// Writes a key that exists.
  void put(String key, byte[] value) throws Exception;

  /// Reads the current value, and returns the number of bytes that the caller got.
  int read(String key) throws Exception;

  /// Lists the names in a folder, and returns their number.
  int list(String folder) throws Exception;

  Ending watch(String key, Consumer<byte[]> listener) throws Exception;

  /// Returns the number of healthy instances.
  default int lookUp(String service) throws Exception {
    throw new UnsupportedOperationException("no services");
  }

  default Ending lock(String key) throws Exception {
    throw new UnsupportedOperationException("no locks");
  }

  void close() throws Exception;
}
