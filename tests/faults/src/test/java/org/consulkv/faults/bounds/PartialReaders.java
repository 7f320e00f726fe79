package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.faults.consul.ConsulWire.latin;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.consul.GrpcWire;

/// Callers that read a part of a response, and then stall until [#close]. They use a Unix socket,
/// whose buffer is small and fixed. That of TCP would take megabytes off the agent.
///
/// Threading: confined to one thread.
final class PartialReaders implements AutoCloseable {
  /// About what a Unix socket buffers on Linux.
  private static final int SOCKET_BYTES = 224 << 10;

  /// More than any error response.
  private static final int FIRST_BYTES = 16 << 10;

  /// As much as an agent writes ahead of its client, so that it waits with its last piece.
  private static final int LAST_BYTES = 128 << 10;

  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int INITIAL_WINDOW_SIZE = 4;

  private final List<SocketChannel> open = new ArrayList<>();
  private final List<String> tokens;
  private final Map<Path, Integer> stalled = new HashMap<>();
  private String refusal = "";

  enum Protocol {
    HTTP_1,
    HTTP_2
  }

  enum Stall {
    START,
    MIDDLE,
    END;

    /// The bytes that the agent can send before it has to wait.
    int sentBytes(int length) {
      return switch (this) {
        case START -> 0;
        case MIDDLE -> length / 2;
        case END -> length - LAST_BYTES;
      };
    }
  }

  /// @param tokens are used in turn for each agent
  PartialReaders(List<String> tokens) {
    this.tokens = tokens;
  }

  /// Returns false if the agent refuses the request, or ends the response before the stall.
  ///
  /// @param length that of the whole body
  boolean stall(Path socket, Request request, Protocol protocol, Stall stall, int length) {
    try {
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      open.add(channel);
      int sent = stall.sentBytes(length);
      String token = tokens.get(stalled.getOrDefault(socket, 0) % tokens.size());
      boolean stalls =
          switch (protocol) {
            case HTTP_1 ->
                http1(channel, request, token, Math.max(FIRST_BYTES, sent - SOCKET_BYTES));
            case HTTP_2 -> http2(channel, request, token, Math.max(FIRST_BYTES, sent));
          };
      stalled.merge(socket, stalls ? 1 : 0, Integer::sum);
      return stalls;
    } catch (IOException closed) {
      refusal = closed.toString();
      return false;
    }
  }

  /// Why [#stall] has last returned false.
  String refusal() {
    return refusal;
  }

  private void noteRefusal(byte[] received) {
    refusal = new String(received, 0, Math.min(received.length, 1000), UTF_8);
  }

  private boolean http1(SocketChannel channel, Request request, String token, int bytes)
      throws IOException {
    String head =
        "%s %s HTTP/1.1\r\nHost: localhost\r\nX-Consul-Token: %s\r\nConnection: close\r\n"
            .formatted(request.method(), request.target(), token);
    String rest =
        "Content-Length: " + request.body().length() + "\r\n" + request.headers() + "\r\n";
    Channels.newOutputStream(channel).write((head + rest + request.body()).getBytes(UTF_8));
    InputStream in = Channels.newInputStream(channel);
    byte[] received = in.readNBytes(bytes);
    noteRefusal(received);
    return received.length == bytes;
  }

  /// The window of the stream is never opened beyond `bytes`.
  private boolean http2(SocketChannel channel, Request request, String token, int bytes)
      throws IOException {
    ByteBuffer setting = ByteBuffer.allocate(6).putShort((short) INITIAL_WINDOW_SIZE).putInt(bytes);
    ByteBuffer increment = ByteBuffer.allocate(4).putInt(bytes);
    Bytes frames =
        GrpcWire.PREFACE
            .concat(GrpcWire.frame(GrpcWire.SETTINGS, 0, 0, Bytes.owning(setting.array())))
            .concat(GrpcWire.frame(GrpcWire.WINDOW_UPDATE, 0, 0, Bytes.owning(increment.array())))
            .concat(
                GrpcWire.frame(
                    GrpcWire.HEADERS, END_HEADERS, 1, StalledClients.fields(request, token)))
            .concat(GrpcWire.frame(GrpcWire.DATA, END_STREAM, 1, latin(request.body())));
    Channels.newOutputStream(channel).write(frames.shared());
    var in = new DataInputStream(Channels.newInputStream(channel));
    for (int received = 0; received < bytes; ) {
      int lengthAndType = in.readInt();
      int type = lengthAndType & 0xff;
      boolean isLast = (in.readByte() & END_STREAM) != 0 && type <= GrpcWire.HEADERS;
      in.skipNBytes(Integer.BYTES); // the stream
      byte[] content = in.readNBytes(lengthAndType >>> 8);
      if (isLast || type == GrpcWire.RESET) {
        noteRefusal(content);
        return false;
      }
      received += type == GrpcWire.DATA ? content.length : 0;
    }
    return true;
  }

  @Override
  public void close() {
    for (SocketChannel channel : open) {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
