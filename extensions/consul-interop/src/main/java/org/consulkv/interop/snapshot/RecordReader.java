package org.consulkv.interop.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// Reads the `state.bin` of Consul record by record: a header, then pairs of a type byte and a
/// MessagePack value.
///
/// Threading: confined to one thread.
final class RecordReader {
  /// Configuration entries may be nested 32 levels deep.
  static final int MAX_DEPTH = 64;

  private static final int BUFFER_BYTES = 256 << 10;
  private static final int MAX_RECORD_BYTES = 32 << 20;

  private static final Bytes KEY_START =
      new MsgWriter().type(RecordType.KEY.number).map(7).text("CreateIndex").toBytes();
  private static final Bytes FLAGS = RecordBuilder.encode("Flags");
  private static final Bytes KEY = RecordBuilder.encode("Key");
  private static final Bytes LOCK_INDEX = RecordBuilder.encode("LockIndex");
  private static final Bytes MODIFY_INDEX = RecordBuilder.encode("ModifyIndex");
  private static final Bytes UNLOCKED_VALUE =
      new MsgWriter().text("Session").text("").text("Value").toBytes();

  private final InputStream source;
  private MsgReader buffer = new MsgReader(Bytes.EMPTY);
  private byte[] buffered = {};
  private long count;
  private long offset;
  private int type;
  private int bytes;
  private @Nullable Object value;

  /// Reads the header, which is the first [#value].
  RecordReader(InputStream source) throws IOException {
    this.source = source;
    read();
  }

  /// @return false at the end of the file
  boolean next() throws IOException {
    offset += bytes;
    count++;
    if (buffer.remaining() == 0 && !refill(0)) {
      return false;
    }
    read();
    return true;
  }

  /// Reads the next record without creating a map, if it is a valid, unlocked key with exactly the
  /// fields of Consul 1.10. Most records of a large file are.
  ///
  /// @return null if the record has to be read with [#next]
  @Nullable KvEntry nextPlainKey(long maxIndex) {
    int available = buffer.remaining();
    if (after(KEY_START) instanceof Long created
        && created >= 0
        && after(FLAGS) instanceof Long flags
        && after(KEY) instanceof Bytes key
        && !key.isEmpty()
        && after(LOCK_INDEX) instanceof Long locks
        && after(MODIFY_INDEX) instanceof Long modified
        && created <= modified
        && modified <= maxIndex
        && after(UNLOCKED_VALUE) instanceof Bytes content) {
      offset += available - buffer.remaining();
      count++;
      return new KvEntry(new Key(key), content, flags, locks, null, created, modified);
    }
    buffer.rewind(available);
    return null;
  }

  private @Nullable Object after(Bytes name) {
    try {
      return buffer.consume(name) ? buffer.value() : null;
    } catch (MalformedException e) {
      return null; // `next` reads more bytes, or reports the error.
    }
  }

  private void read() throws IOException {
    while (true) {
      int available = buffer.remaining();
      try {
        type = count == 0 ? -1 : buffer.type();
        value = buffer.value();
        bytes = available - buffer.remaining();
        return;
      } catch (MalformedException e) {
        if (!e.isTruncated()) {
          throw invalid(String.valueOf(e.getMessage()));
        }
        if (available >= MAX_RECORD_BYTES) {
          throw invalid("it is larger than " + (MAX_RECORD_BYTES >> 20) + " MB");
        }
        if (!refill(available)) {
          throw invalid("unexpected end of file");
        }
      }
    }
  }

  /// Keeps the last `unread` bytes and appends more. Records have no length, so an incomplete one
  /// is decoded again.
  private boolean refill(int unread) throws IOException {
    byte[] next = new byte[Math.max(BUFFER_BYTES, 2 * unread)];
    System.arraycopy(buffered, buffered.length - unread, next, 0, unread);
    int length = unread + source.readNBytes(next, unread, next.length - unread);
    buffered = length == next.length ? next : Arrays.copyOf(next, length);
    buffer = new MsgReader(Bytes.owning(buffered), MAX_DEPTH);
    return length > unread;
  }

  int type() {
    return type;
  }

  /// The size of the current record in the file.
  int bytes() {
    return bytes;
  }

  @Nullable Object value() {
    return value;
  }

  /// An error that names the current record.
  IOException invalid(String problem) {
    String subject =
        count == 0 ? "header" : "record " + count + " (" + RecordType.label(type) + ")";
    return new IOException(
        "invalid " + subject + " at byte " + offset + " of state.bin: " + problem);
  }
}
