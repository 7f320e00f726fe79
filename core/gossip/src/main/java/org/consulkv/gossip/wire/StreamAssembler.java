package org.consulkv.gossip.wire;

import java.util.Arrays;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgScanner;

/// Collects the bytes of a message that arrives over TCP, and detects when it is complete. Only
/// encrypted messages start with their length. The end of others is found while they arrive, in
/// linear time even if each read returns a single byte.
///
/// Threading: confined to one thread.
public final class StreamAssembler {
  private static final int INITIAL_BYTES = 1024;

  private final int limitBytes;
  private final MsgScanner scanner = new MsgScanner();
  private byte[] bytes = new byte[INITIAL_BYTES];
  private int length;
  private Part part = Part.TYPE;
  private long tailBytes;

  /// The part of the message that arrives next.
  private enum Part {
    TYPE,
    /// The length of an encrypted message.
    LENGTH,
    /// The first map, which has the number of members and the length of the tail.
    HEAD,
    /// One map for each member in a state exchange.
    MEMBERS,
    /// Bytes of known length: encrypted data, or data of the layer above.
    TAIL
  }

  /// @param limitBytes maximum length of the message
  public StreamAssembler(int limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// Adds bytes that arrived.
  ///
  /// @return whether the message is complete
  /// @throws MalformedException if they cannot belong to a message, or it is too long
  public boolean add(Bytes piece) throws MalformedException {
    long needed = (long) length + piece.length();
    requireWithinLimit(needed);
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, (int) Math.min(limitBytes, Math.max(needed, 2L * bytes.length)));
    }
    System.arraycopy(piece.shared(), 0, bytes, length, piece.length());
    length = (int) needed;
    boolean complete = length > 0 && scan();
    requireWithinLimit(scanner.position());
    return complete;
  }

  private void requireWithinLimit(long size) throws MalformedException {
    if (size > limitBytes) {
      throw new MalformedException("message longer than " + limitBytes + " bytes");
    }
  }

  private boolean scan() throws MalformedException {
    if (part == Part.TYPE) {
      scanner.skip(1);
      part = bytes[0] == MessageTypes.ENCRYPTED ? Part.LENGTH : Part.HEAD;
      scanner.expect(part == Part.HEAD ? 1 : 0);
    }
    if (part == Part.LENGTH && length >= StreamCodec.HEADER_BYTES) {
      int width = StreamCodec.HEADER_BYTES - 1;
      tailBytes = width + new MsgReader(bytes(1, StreamCodec.HEADER_BYTES)).number(width);
      part = Part.MEMBERS;
    }
    if (part == Part.HEAD && scannedAll()) {
      readHead();
      part = Part.MEMBERS;
    }
    if (part == Part.MEMBERS && scannedAll()) {
      scanner.skip(tailBytes);
      part = Part.TAIL;
    }
    return part == Part.TAIL && scannedAll();
  }

  private boolean scannedAll() throws MalformedException {
    return scanner.scan(bytes, length) && scanner.position() <= length;
  }

  private void readHead() throws MalformedException {
    int type = bytes[0];
    if (type != MessageTypes.STATE && type != MessageTypes.USER) {
      return;
    }
    MsgMap head = new MsgReader(bytes(1, (int) scanner.position())).map();
    if (type == MessageTypes.STATE) {
      scanner.expect(StreamCodec.length(head, "Nodes"));
      tailBytes = StreamCodec.length(head, "UserStateLen");
    } else {
      tailBytes = StreamCodec.length(head, "UserMsgLen");
    }
  }

  private Bytes bytes(int from, int to) {
    return Bytes.owning(Arrays.copyOfRange(bytes, from, to));
  }

  /// The size of the buffer.
  public int memoryBytes() {
    return bytes.length;
  }

  /// The bytes of the message. Nothing may be added afterwards.
  public Bytes message() {
    return bytes(0, length);
  }
}
