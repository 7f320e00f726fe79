package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;

/// The protocol between agents. A connection starts with [#MAGIC] and a byte for its kind, followed
/// by frames: their length (4 bytes), a type and, on connections for calls, the number of the call
/// (8 bytes).
final class Frame {
  /// Identifies the protocol and its version, which changes only with a major release.
  static final int MAGIC = 0x434b5232; // CKR2

  static final byte CALLS = 'C';
  static final byte STREAM = 'S';

  static final byte REQUEST = 1;
  static final byte RESPONSE = 2;
  static final byte FAILURE = 3;
  static final byte CANCEL = 4;
  static final byte PING = 5;
  static final byte PONG = 6;

  /// The last frame of one direction of a stream.
  static final byte END = 7;

  /// The server is stopping: it has answered all calls that it executed, and will execute no
  /// others.
  static final byte STOPPING = 8;

  /// The client of a call has left. Unlike after [#CANCEL], the call is still answered.
  static final byte ABANDON = 9;

  /// Maximum content of a stream frame.
  static final int CHUNK = 64 << 10;

  /// Length of the type and the number of a call.
  static final int HEADER_BYTES = 9;

  /// Maximum length of a method name.
  private static final int MAX_METHOD_BYTES = 127;

  private Frame() {}

  static ByteBuf preface(byte kind) {
    return Unpooled.buffer(5).writeInt(MAGIC).writeByte(kind);
  }

  static ByteBuf request(ByteBufAllocator allocator, long call, String method, Bytes request) {
    byte[] name = method.getBytes(UTF_8);
    if (name.length > MAX_METHOD_BYTES) {
      throw new IllegalArgumentException("method name too long: " + method);
    }
    ByteBuf header = allocator.buffer(4 + HEADER_BYTES + 1 + name.length);
    header
        .writeInt(HEADER_BYTES + 1 + name.length + request.length())
        .writeByte(REQUEST)
        .writeLong(call);
    header.writeByte(name.length).writeBytes(name);
    return withContent(allocator, header, request);
  }

  static String method(ByteBuf frame) {
    int length = frame.isReadable() ? frame.readByte() : -1;
    if (length < 0 || length > frame.readableBytes()) {
      throw new CorruptedFrameException("the method of a request has an invalid length");
    }
    return frame.readCharSequence(length, UTF_8).toString();
  }

  static ByteBuf response(ByteBufAllocator allocator, long call, Bytes response) {
    ByteBuf header = allocator.buffer(4 + HEADER_BYTES);
    header.writeInt(HEADER_BYTES + response.length()).writeByte(RESPONSE).writeLong(call);
    return withContent(allocator, header, response);
  }

  static ByteBuf failure(ByteBufAllocator allocator, long call, RpcException error) {
    byte[] message = String.valueOf(error.getMessage()).getBytes(UTF_8);
    return allocator
        .buffer(4 + HEADER_BYTES + 1 + message.length)
        .writeInt(HEADER_BYTES + 1 + message.length)
        .writeByte(FAILURE)
        .writeLong(call)
        .writeByte(code(error.reason()))
        .writeBytes(message);
  }

  static RpcException failure(ByteBuf frame) {
    Reason reason = reason(frame.readByte());
    return RpcException.received(
        reason, frame.readCharSequence(frame.readableBytes(), UTF_8).toString());
  }

  static byte code(Reason reason) {
    return switch (reason) {
      case UNREACHABLE -> 1;
      case NO_LEADER -> 2;
      case REFUSED -> 3;
      case LOST -> 4;
    };
  }

  /// Codes of later releases count as an unknown outcome.
  static Reason reason(byte code) {
    return switch (code) {
      case 1 -> Reason.UNREACHABLE;
      case 2 -> Reason.NO_LEADER;
      case 3 -> Reason.REFUSED;
      default -> Reason.LOST;
    };
  }

  /// Creates a frame without content.
  static ByteBuf empty(ByteBufAllocator allocator, byte type, long call) {
    return allocator
        .buffer(4 + HEADER_BYTES)
        .writeInt(HEADER_BYTES)
        .writeByte(type)
        .writeLong(call);
  }

  /// Creates a frame of a stream.
  static ByteBuf chunk(byte type, byte[] bytes, int offset, int length) {
    return Unpooled.buffer(5 + length)
        .writeInt(1 + length)
        .writeByte(type)
        .writeBytes(bytes, offset, length);
  }

  static Bytes content(ByteBuf frame) {
    byte[] bytes = new byte[frame.readableBytes()];
    frame.readBytes(bytes);
    return Bytes.owning(bytes);
  }

  /// Copies short messages into the buffer of the header; long ones are not copied.
  private static ByteBuf withContent(ByteBufAllocator allocator, ByteBuf header, Bytes content) {
    if (content.length() <= CHUNK) {
      return header.writeBytes(content.shared());
    }
    return allocator
        .compositeBuffer(2)
        .addComponent(true, header)
        .addComponent(true, Unpooled.wrappedBuffer(content.shared()));
  }
}
