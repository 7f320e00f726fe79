package org.consulkv.cli.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Reads the `state.bin` of a snapshot. `app` implements it, because the command line must not
/// depend on the format of the state.
public interface StateReader {
  /// Receives all records.
  interface Visitor {
    /// @param kind the type of the record, such as `KVS` or `Session`
    /// @param key the key of a record of the key-value store; otherwise empty
    void record(String kind, String key, long bytes);
  }

  /// Reads all records.
  ///
  /// @throws IOException if the data is invalid; the message says why
  void read(InputStream state, Visitor visitor) throws IOException;

  /// Prints each record as a line of JSON.
  ///
  /// @return what the output omits, in sentences
  /// @throws IOException if the data is invalid; the message says why
  List<String> print(InputStream state, OutputStream out) throws IOException;

  /// A key with everything that an export has.
  ///
  /// @param flags unsigned
  /// @param ttl empty if there is none
  /// @param health its checks as in `GET /v1/kv-health`, without results; null if it has none
  record SavedKey(String key, Bytes value, long flags, String ttl, @Nullable JsonObject health) {}

  /// Returns the keys with a prefix, in order, except those that end with their session. Only keys
  /// with the prefix are kept in memory.
  ///
  /// @throws IOException if the data is invalid; the message says why
  List<SavedKey> keys(InputStream state, String prefix) throws IOException;

  /// Reads a state in the format of HashiCorp Consul, and reports what a restore takes over.
  ///
  /// @throws IOException if the data is invalid; the message says why
  ImportReport preview(InputStream state) throws IOException;
}
