package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgScanner;
import org.consulkv.interop.rpc.transport.CallFormat.Header;
import org.consulkv.rpc.CallMessage;
import org.jspecify.annotations.Nullable;

/// Collects the bytes of a stream, and splits them into requests. Requests have no length prefix,
/// so the end of one that is too long is not searched: all further input is discarded.
///
/// Threading: confined to the event loop of the connection.
final class RequestReader {
  private static final int MAX_HEADER_BYTES = 512;
  private static final byte[] EMPTY = {};

  /// A request, with the message that makes the server execute or refuse it.
  record Received(Header header, CallMessage.Inbound message) {}

  private final CallFormat format;
  private MsgScanner scanner = new MsgScanner();
  private byte[] bytes = EMPTY;

  /// The value that is being scanned begins here.
  private int start;

  private int end;
  private @Nullable Header header;
  private boolean discarding;

  RequestReader(CallFormat format) {
    this.format = format;
    scanner.expect(1);
  }

  int memoryBytes() {
    return bytes.length + (header == null ? 0 : 2 * header.method().length());
  }

  boolean hasInput() {
    return end > start;
  }

  /// Consumes `count` bytes of the buffer.
  void add(ByteBuf in, int count) {
    if (discarding) {
      in.skipBytes(count);
      return;
    }
    if (end + count > bytes.length) {
      int kept = end - start;
      bytes = Arrays.copyOfRange(bytes, start, start + Math.max(kept + count, kept + kept / 2));
      scanner.skip(-start);
      start = 0;
      end = kept;
    }
    in.readBytes(bytes, end, count);
    end += count;
  }

  /// Removes the next request, if it is complete or too long.
  ///
  /// @param call the number for its message
  /// @throws MalformedException if the stream cannot be read any further
  Optional<Received> next(long call) throws MalformedException {
    Header head = header == null ? readHeader() : header;
    if (head == null) {
      return Optional.empty();
    }
    boolean complete = scan();
    long limitBytes = format.maxBodyBytes(head.method());
    if (scanner.position() - start > limitBytes) {
      header = null;
      discarding = true;
      clear();
      return Optional.of(
          new Received(head, new CallMessage.TooLong(call, head.method(), limitBytes)));
    }
    if (!complete) {
      return Optional.empty();
    }
    header = null;
    return Optional.of(new Received(head, new CallMessage.Request(call, head.method(), take())));
  }

  private @Nullable Header readHeader() throws MalformedException {
    boolean complete = scan();
    if (scanner.position() - start > MAX_HEADER_BYTES) {
      throw new MalformedException("the header of a request is too long");
    }
    if (complete) {
      MsgMap fields = new MsgReader(take()).map();
      header = new Header(fields.integer("Seq"), fields.text("ServiceMethod"));
    }
    return header;
  }

  private boolean scan() throws MalformedException {
    return scanner.scan(bytes, end) && scanner.position() <= end;
  }

  private Bytes take() {
    int position = (int) scanner.position();
    Bytes value = Bytes.owning(Arrays.copyOfRange(bytes, start, position));
    start = position;
    scanner.expect(1);
    if (start == end) {
      clear();
    }
    return value;
  }

  private void clear() {
    bytes = EMPTY;
    start = 0;
    end = 0;
    scanner = new MsgScanner();
    scanner.expect(1);
  }
}
