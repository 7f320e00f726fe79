package org.consulkv.server.keyvalue.kv;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Index;
import org.consulkv.state.kv.Key;

/// Where a list continues. It needs no state on a server, and contains only what the client has
/// seen.
///
/// @param timeline the id of the timeline of the first page
/// @param index the index of the state that all pages show; 0 for the current state
/// @param last the last key or folder of the previous page
public record ListCursor(long timeline, long index, Key last) {
  private static final int HEAD_BYTES = 2 * Long.BYTES;

  public String encode() {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(
            Index.numberKey(timeline)
                .concat(Index.numberKey(index))
                .concat(last.encoded())
                .shared());
  }

  /// Empty unless the text is a cursor of a list with this prefix.
  public static Optional<ListCursor> parse(String text, Key prefix) {
    Bytes bytes;
    try {
      bytes = Bytes.owning(Base64.getUrlDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
    if (bytes.length() <= HEAD_BYTES) {
      return Optional.empty();
    }
    ByteBuffer head = ByteBuffer.wrap(bytes.shared());
    long timeline = head.getLong();
    long index = head.getLong();
    Bytes last = bytes.slice(HEAD_BYTES, bytes.length());
    if (index < 0 || !last.startsWith(prefix.encoded())) {
      return Optional.empty();
    }
    return Optional.of(new ListCursor(timeline, index, new Key(last)));
  }
}
