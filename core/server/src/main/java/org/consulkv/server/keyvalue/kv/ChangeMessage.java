package org.consulkv.server.keyvalue.kv;

import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryQueries;

/// Checks the reason that a caller gives for a change of keys.
public final class ChangeMessage {
  private static final int MAX_BYTES = 1024;

  private ChangeMessage() {}

  /// @throws ApiException if the message is too long
  static void requireShort(String message) {
    if (Bytes.utf8(message).length() > MAX_BYTES) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "The message is longer than " + MAX_BYTES + " bytes");
    }
  }

  /// Returns the message, which may be empty.
  ///
  /// @throws ApiException if the history would not store it
  public static String storable(String message, Snapshot state) {
    if (message.isEmpty()) {
      return message;
    }
    requireShort(message);
    if (!HistoryQueries.isEnabled(state)) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Nothing was changed: a message needs the key history: set kv_history.enabled on the"
              + " servers, or omit the message");
    }
    return message;
  }
}
