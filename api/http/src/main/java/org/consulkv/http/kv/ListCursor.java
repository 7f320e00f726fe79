package org.consulkv.http.kv;

import java.nio.ByteBuffer;
import java.util.Base64;
import org.consulkv.ports.Bytes;
import org.consulkv.server.error.ApiException;
import org.consulkv.state.Index;
import org.consulkv.state.kv.Key;

/// Where a list continues. It needs no state on a server, and contains only what the client has
/// seen.
///
/// @param timeline the id of the timeline of the first page
/// @param index the index of the state that all pages show; 0 for the current state
/// @param last the last key or folder of the previous page
record ListCursor(long timeline, long index, Key last) {
  private static final int HEAD_BYTES = 2 * Long.BYTES;

  String encode() {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(
            Index.numberKey(timeline)
                .concat(Index.numberKey(index))
                .concat(last.encoded())
                .shared());
  }

  static ListCursor parse(String text, Key prefix) {
    Bytes bytes;
    try {
      bytes = Bytes.owning(Base64.getUrlDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw invalid(text);
    }
    if (bytes.length() <= HEAD_BYTES) {
      throw invalid(text);
    }
    ByteBuffer head = ByteBuffer.wrap(bytes.shared());
    long timeline = head.getLong();
    long index = head.getLong();
    Bytes last = bytes.slice(HEAD_BYTES, bytes.length());
    if (index < 0 || !last.startsWith(prefix.encoded())) {
      throw invalid(text);
    }
    return new ListCursor(timeline, index, new Key(last));
  }

  private static ApiException invalid(String text) {
    return KvParameters.invalid("cursor", text, "the X-Consul-Next-Cursor of the same list");
  }
}
