package org.consulkv.interop.rpc.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.interop.rpc.transport.RequestReader.Received;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.AsyncErrors;
import org.jspecify.annotations.Nullable;

/// The server's side of yamux, after its public specification. The caller opens streams, and each
/// carries one call at a time.
///
/// The port counts the memory of calls and of long replies. This class counts the rest as
/// unfinished input: streams without a call, incomplete requests, and short unsent replies.
///
/// Threading: confined to the event loop of the connection.
final class YamuxCodec extends CallCodec {
  static final int HEADER_BYTES = 12;

  /// The window of each direction of a new stream.
  static final int WINDOW_BYTES = 256 << 10;

  static final int DATA = 0;
  static final int WINDOW_UPDATE = 1;
  static final int PING = 2;
  static final int GO_AWAY = 3;

  static final int SYN = 1;
  static final int ACK = 2;
  static final int FIN = 4;
  static final int RST = 8;

  private static final int PROTOCOL_ERROR = 1;

  /// The memory of a stream apart from its buffers.
  private static final int STREAM_BYTES = 256;

  /// The port may leave replies up to this length uncounted.
  private static final int SHORT_REPLY_BYTES = 2 << 10;

  /// Other connections proceed after so many streams have continued with input that they had.
  private static final int STREAMS_PER_TURN = 32;

  private static final long NO_CALL = -1;

  private final int maxStreams;
  private final Map<Integer, Stream> streams = new HashMap<>();
  private final ByteBuf header = Unpooled.wrappedBuffer(new byte[HEADER_BYTES]).clear();

  /// The stream, flags and missing bytes of the frame that is being received.
  private int frameStream;

  private int frameFlags;
  private int missingBytes;

  /// The streams whose reply was written, and that have more to do.
  private final SequencedSet<Stream> ready = new LinkedHashSet<>();

  private boolean scheduled;
  private int calls;
  private long heldBytes;

  private static final class Stream {
    final int id;
    final RequestReader requests;
    long sendWindow = WINDOW_BYTES;
    int receiveWindow = WINDOW_BYTES;

    /// Set from the end of a request until its reply was written.
    long call = NO_CALL;

    /// The part of the reply that waits for the window.
    @Nullable Reply unsent;

    int replyBytes;
    long heldBytes;
    boolean inputEnded;

    Stream(int id, RequestReader requests) {
      this.id = id;
      this.requests = requests;
    }
  }

  private record Reply(ByteBuf bytes, ChannelPromise written) {}

  YamuxCodec(CallFormat format, int maxStreams) {
    super(format);
    this.maxStreams = maxStreams;
  }

  @Override
  void decode(ChannelHandlerContext context, ByteBuf in) throws MalformedException {
    int receivedBytes = in.readableBytes();
    try {
      while (in.isReadable() && !hasFailed()) {
        if (missingBytes > 0) {
          readData(context, in);
        } else {
          header.writeBytes(in, Math.min(header.writableBytes(), in.readableBytes()));
          if (!header.isWritable()) {
            readHeader(context);
            header.clear();
          }
        }
      }
      hold(context, receivedBytes, heldBytes);
    } catch (MalformedException e) {
      control(context, GO_AWAY, 0, 0, PROTOCOL_ERROR);
      throw e;
    } finally {
      context.flush();
    }
  }

  private void readHeader(ChannelHandlerContext context) throws MalformedException {
    if (header.readByte() != 0) {
      throw new MalformedException("unknown version of yamux");
    }
    int type = header.readByte();
    frameFlags = header.readUnsignedShort();
    frameStream = header.readInt();
    long length = header.readUnsignedInt();
    switch (type) {
      case DATA, WINDOW_UPDATE -> beginFrame(context, type, length);
      case PING -> {
        if ((frameFlags & SYN) != 0) {
          control(context, PING, ACK, 0, (int) length);
        }
      }
      case GO_AWAY -> {} // forbids new streams, which only the caller opens
      default -> throw new MalformedException("unknown type of yamux frame");
    }
  }

  /// Frames of unknown streams are ignored: they may have been sent before a reset arrived.
  private void beginFrame(ChannelHandlerContext context, int type, long length)
      throws MalformedException {
    if ((frameFlags & SYN) != 0) {
      open(context, frameStream);
    }
    Stream stream = streams.get(frameStream);
    if (type == DATA) {
      if (length > (stream == null ? WINDOW_BYTES : stream.receiveWindow)) {
        throw new MalformedException("a yamux frame exceeds the window");
      }
      missingBytes = (int) length;
    } else if (stream != null) {
      stream.sendWindow = Math.min(stream.sendWindow + length, Integer.MAX_VALUE);
      sendUnsent(context, stream);
    }
    if (missingBytes == 0) {
      endFrame(context);
    }
  }

  private void open(ChannelHandlerContext context, int id) throws MalformedException {
    if (id % 2 == 0 || streams.containsKey(id)) {
      throw new MalformedException("invalid id of a new yamux stream");
    }
    if (streams.size() >= maxStreams) {
      control(context, WINDOW_UPDATE, RST, id, 0);
    } else {
      streams.put(id, new Stream(id, newReader()));
      control(context, WINDOW_UPDATE, ACK, id, 0);
    }
  }

  private void readData(ChannelHandlerContext context, ByteBuf in) {
    int count = Math.min(missingBytes, in.readableBytes());
    missingBytes -= count;
    Stream stream = streams.get(frameStream);
    if (stream == null || stream.inputEnded) {
      in.skipBytes(count);
    } else {
      stream.receiveWindow -= count;
      stream.requests.add(in, count);
      count(context, stream);
    }
    if (missingBytes == 0) {
      endFrame(context);
    }
  }

  private void endFrame(ChannelHandlerContext context) {
    Stream stream = streams.get(frameStream);
    if (stream != null && (frameFlags & RST) != 0) {
      remove(context, stream);
    } else if (stream != null) {
      stream.inputEnded |= (frameFlags & FIN) != 0;
      advance(context, stream);
    }
  }

  /// Starts the next call of a stream that has none, or asks for the rest of its request.
  private void advance(ChannelHandlerContext context, Stream stream) {
    if (stream.call != NO_CALL) {
      return;
    }
    // The id finds the stream, and the count keeps the number unique if an id is used again.
    long call =
        (long) (calls++ & Integer.MAX_VALUE) << Integer.SIZE | Integer.toUnsignedLong(stream.id);
    Optional<Received> request;
    try {
      request = stream.requests.next(call);
    } catch (MalformedException _) {
      end(context, stream, RST);
      return;
    }
    if (request.isPresent()) {
      stream.call = call;
      count(context, stream);
      if (!hasFailed()) {
        execute(context, call, request.get());
      }
    } else if (stream.inputEnded) {
      end(context, stream, FIN);
    } else {
      count(context, stream);
      if (stream.receiveWindow <= WINDOW_BYTES / 2) {
        control(context, WINDOW_UPDATE, 0, stream.id, WINDOW_BYTES - stream.receiveWindow);
        stream.receiveWindow = WINDOW_BYTES;
      }
    }
  }

  @Override
  void send(
      ChannelHandlerContext context,
      long call,
      ByteBuf reply,
      boolean counted,
      ChannelPromise written) {
    Stream stream = streams.get((int) call);
    if (stream == null) {
      drop(new Reply(reply, written));
      return;
    }
    int length = reply.readableBytes();
    stream.replyBytes = counted ? Math.min(length, SHORT_REPLY_BYTES) : length;
    stream.unsent = new Reply(reply, written);
    var _ = written.addListener(_ -> replied(context, stream));
    sendUnsent(context, stream);
    if (stream.unsent != null) {
      count(context, stream);
      hold(context, 0, heldBytes);
    }
  }

  private void sendUnsent(ChannelHandlerContext context, Stream stream) {
    Reply reply = stream.unsent;
    if (reply == null || stream.sendWindow == 0) {
      return;
    }
    int count = (int) Math.min(reply.bytes().readableBytes(), stream.sendWindow);
    stream.sendWindow -= count;
    ByteBuf head = header(context, DATA, 0, stream.id, count);
    // One write, because a write may change the writability and so cause other frames.
    if (count < reply.bytes().readableBytes()) {
      var _ = context.write(Unpooled.wrappedBuffer(head, reply.bytes().readRetainedSlice(count)));
    } else {
      stream.unsent = null;
      var _ = context.write(Unpooled.wrappedBuffer(head, reply.bytes()), reply.written());
    }
  }

  /// Continues in a task if there is more to do, so that queued requests do not recurse.
  private void replied(ChannelHandlerContext context, Stream stream) {
    if (!isOpen(stream)) {
      return;
    }
    stream.call = NO_CALL;
    stream.replyBytes = 0;
    count(context, stream);
    hold(context, 0, heldBytes);
    if (stream.requests.hasInput()
        || stream.inputEnded
        || stream.receiveWindow <= WINDOW_BYTES / 2) {
      ready.add(stream);
      scheduleTurn(context);
    }
  }

  private void scheduleTurn(ChannelHandlerContext context) {
    if (!scheduled && !ready.isEmpty()) {
      scheduled = true;
      var _ =
          context
              .executor()
              .schedule(
                  AsyncErrors.reporting(() -> advanceReady(context)), 0, TimeUnit.NANOSECONDS);
    }
  }

  private void advanceReady(ChannelHandlerContext context) {
    for (int i = Math.min(ready.size(), STREAMS_PER_TURN); i > 0 && !ready.isEmpty(); i--) {
      Stream stream = ready.removeFirst();
      if (isOpen(stream)) {
        advance(context, stream);
      }
    }
    context.flush();
    scheduled = false;
    scheduleTurn(context);
  }

  private boolean isOpen(Stream stream) {
    return !hasFailed() && stream.equals(streams.get(stream.id));
  }

  /// The budget never closes its only connection, so the streams of one are limited here.
  private void count(ChannelHandlerContext context, Stream stream) {
    long bytes =
        (stream.call == NO_CALL ? STREAM_BYTES : stream.replyBytes)
            + (long) stream.requests.memoryBytes();
    heldBytes += bytes - stream.heldBytes;
    stream.heldBytes = bytes;
    if (heldBytes - bytes > HeapShare.INPUT.bytes()) {
      close(context);
    }
  }

  private void end(ChannelHandlerContext context, Stream stream, int flag) {
    remove(context, stream);
    control(context, WINDOW_UPDATE, flag, stream.id, 0);
  }

  private void remove(ChannelHandlerContext context, Stream stream) {
    streams.remove(stream.id);
    ready.remove(stream);
    heldBytes -= stream.heldBytes;
    cancel(context, stream.call);
    drop(stream.unsent);
    stream.unsent = null;
  }

  /// A failed write would close the connection.
  private static void drop(@Nullable Reply reply) {
    if (reply != null) {
      reply.bytes().release();
      boolean _ = reply.written().trySuccess();
    }
  }

  @Override
  void idle(ChannelHandlerContext context, boolean first) {
    if (first) {
      control(context, PING, SYN, 0, 0);
      context.flush();
    } else {
      close(context);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    super.channelInactive(context);
    List.copyOf(streams.values()).forEach(stream -> remove(context, stream));
  }

  private static void control(
      ChannelHandlerContext context, int type, int flags, int stream, int length) {
    var _ = context.write(header(context, type, flags, stream, length));
  }

  private static ByteBuf header(
      ChannelHandlerContext context, int type, int flags, int stream, int length) {
    ByteBuf header = context.alloc().buffer(HEADER_BYTES);
    return header.writeByte(0).writeByte(type).writeShort(flags).writeInt(stream).writeInt(length);
  }
}
