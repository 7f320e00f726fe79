package org.consulkv.state.restore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Schema;
import org.consulkv.state.StateImage;
import org.jspecify.annotations.Nullable;

/// Builds the state of an uploaded snapshot while its parts are applied, so that the last step of a
/// restore does not stop other writes for that long.
///
/// This is a cache of the [UploadTable], and may be cleared at any time. No outcome depends on it.
///
/// Threading: confined to the apply thread, except for [#bytes] and [#partBytes].
public final class UploadDecoder {
  /// An upload counts as abandoned after so many other commands.
  static final int MAX_IDLE_COMMANDS = 65_536;

  private Parts unread = new Parts();
  private StateImage.@Nullable Reader reader;
  private boolean failed;
  private int added;
  private long lastPartIndex;
  private volatile long bytes;
  private volatile long partBytes;

  /// Approximate memory of the rows that were decoded.
  public long bytes() {
    return bytes;
  }

  /// The total length of the parts that were added.
  public long partBytes() {
    return partBytes;
  }

  /// Forgets all parts. Call it whenever a part that was added leaves the table.
  public void clear() {
    unread = new Parts();
    reader = null;
    failed = false;
    added = 0;
    partBytes = 0;
    bytes = 0;
  }

  /// Frees the rows of an upload whose server has stopped.
  public void clearIfAbandoned(long index) {
    if (added > 0 && index - lastPartIndex > MAX_IDLE_COMMANDS) {
      clear();
    }
  }

  /// The sequence number of the part that [#add] expects.
  int nextSequence() {
    return added;
  }

  /// @param index of the current command
  void add(Schema schema, Bytes part, long index) {
    added++;
    long total = partBytes + part.length();
    partBytes = total;
    lastPartIndex = index;
    if (failed) {
      return;
    }
    unread.add(part);
    try {
      StateImage.Reader current = reader(schema);
      current.readAvailable();
      bytes = current.bytes();
    } catch (IOException _) {
      // `finish` reads all parts again, and so fails in the same way on every server.
      failed = true;
      reader = null;
      bytes = 0;
    }
  }

  /// Returns the state in the parts, of which the first ones may have been added.
  ///
  /// @throws IOException like [StateImage#read]
  StateImage finish(Schema schema, List<Bytes> parts) throws IOException {
    if (failed || added > parts.size()) {
      clear();
    }
    parts.subList(added, parts.size()).forEach(unread::add);
    try {
      return reader(schema).finish();
    } finally {
      clear();
    }
  }

  private StateImage.Reader reader(Schema schema) throws IOException {
    if (reader == null) {
      reader = new StateImage.Reader(schema, unread);
    }
    return reader;
  }

  /// The bytes of the parts, in order.
  ///
  /// Threading: confined to the apply thread.
  private static final class Parts extends InputStream {
    private final ArrayDeque<ByteArrayInputStream> queue = new ArrayDeque<>();
    private long length;

    void add(Bytes part) {
      queue.add(new ByteArrayInputStream(part.shared()));
      length += part.length();
    }

    @Override
    public int available() {
      return Math.clamp(length, 0, Integer.MAX_VALUE);
    }

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int wanted) {
      if (length == 0) {
        return wanted == 0 ? 0 : -1;
      }
      while (queue.element().available() == 0) {
        queue.remove();
      }
      int count = queue.element().read(target, offset, wanted);
      length -= count;
      return count;
    }
  }
}
