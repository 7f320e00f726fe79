package org.consulkv.state.restore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.state.SharedRows;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateView;
import org.jspecify.annotations.Nullable;

/// Builds the state of an uploaded snapshot while its parts are applied, so that the last step of a
/// restore does not stop other writes for that long.
///
/// This is a cache of the [UploadTable], and may be cleared at any time. No outcome depends on it.
///
/// Threading: confined to the apply thread, except for [#bytes], [#partBytes] and [#stateLost].
public final class UploadDecoder {
  /// An upload counts as abandoned after so many other commands.
  static final int MAX_IDLE_COMMANDS = 65_536;

  private final UploadSpool spool;
  private Parts unread = new Parts();
  private SharedRows shared = new SharedRows();

  /// The memory of the rows that the state has lost during the upload. They may be shared ones.
  private final AtomicLong lostBytes = new AtomicLong();

  private volatile long sharedBytes;
  private StateImage.@Nullable Reader reader;
  private boolean failed;
  private int added;
  private long lastPartIndex;
  private volatile long bytes;
  private volatile long partBytes;

  public UploadDecoder(UploadSpool spool) {
    this.spool = spool;
  }

  public UploadSpool spool() {
    return spool;
  }

  /// Approximate memory of the rows that were decoded, and that the state does not have too.
  public long bytes() {
    return Math.max(0, bytes - Math.max(0, sharedBytes - lostBytes.get()));
  }

  /// Reports that the state has replaced or removed rows, which the decoded ones may keep alive.
  public void stateLost(long rowBytes) {
    if (sharedBytes > 0) {
      lostBytes.addAndGet(Math.min(rowBytes, sharedBytes));
    }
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
    shared = new SharedRows();
    sharedBytes = 0;
    lostBytes.set(0);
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

  /// @param present the state of the current command
  void add(StateView present, UploadSpool.Content part) {
    added++;
    long total = partBytes + part.length();
    partBytes = total;
    lastPartIndex = present.index();
    if (failed) {
      return;
    }
    unread.add(part);
    try {
      StateImage.Reader current = reader(present);
      current.readAvailable();
      sharedBytes = shared.savedBytes();
      bytes = current.bytes();
    } catch (IOException _) {
      // `finish` reads all parts again, and so fails in the same way on every server.
      failed = true;
      reader = null;
      bytes = 0;
    } finally {
      shared.shareWith(null);
    }
  }

  /// Returns the state in the parts, of which the first ones may have been added.
  ///
  /// @throws IOException like [StateImage.Reader#finish]
  StateImage finish(StateView present, List<UploadSpool.Content> parts) throws IOException {
    if (failed || added > parts.size()) {
      clear();
    }
    parts.subList(added, parts.size()).forEach(unread::add);
    try {
      return reader(present).finish();
    } finally {
      clear();
    }
  }

  private StateImage.Reader reader(StateView present) throws IOException {
    shared.shareWith(present);
    if (reader == null) {
      reader = new StateImage.Reader(present.schema(), unread, shared);
    }
    return reader;
  }

  /// The bytes of the parts, in order.
  ///
  /// Threading: confined to the apply thread.
  private static final class Parts extends InputStream {
    private final ArrayDeque<UploadSpool.Content> queue = new ArrayDeque<>();
    private ByteArrayInputStream current = new ByteArrayInputStream(new byte[0]);
    private long length;

    void add(UploadSpool.Content part) {
      queue.add(part);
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
      while (current.available() == 0) {
        current = new ByteArrayInputStream(queue.remove().read().shared());
      }
      int count = current.read(target, offset, wanted);
      length -= count;
      return count;
    }
  }
}
