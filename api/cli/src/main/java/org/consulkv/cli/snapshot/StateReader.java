package org.consulkv.cli.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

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

  /// Reads a state in the format of HashiCorp Consul, and reports what a restore takes over.
  ///
  /// @throws IOException if the data is invalid; the message says why
  ImportReport preview(InputStream state) throws IOException;
}
