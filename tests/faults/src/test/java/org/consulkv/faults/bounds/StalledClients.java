package org.consulkv.faults.bounds;

import static org.consulkv.faults.consul.ConsulWire.latin;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.consul.ConsulConnection;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.consul.GrpcWire;
import org.consulkv.faults.node.Node;
import org.consulkv.testkit.calls.Message;

/// Connections that send requests, read nothing, and stay open until [#close]. An agent may close
/// them earlier, so failed writes are ignored.
///
/// Threading: confined to one thread.
final class StalledClients implements AutoCloseable {
  private static final int RECEIVE_BYTES = 4096;
  private static final int STREAMS_PER_CONNECTION = 100;
  private static final int END_STREAM_AND_HEADERS = 5;

  private final List<AutoCloseable> open = new ArrayList<>();
  private final String token;

  private interface Sender {
    void send() throws IOException;
  }

  StalledClients(String token) {
    this.token = token;
  }

  /// Sends a GET over a connection of its own.
  void http1(Node agent, Request request) {
    String head =
        "GET %s HTTP/1.1\r\nHost: localhost\r\nX-Consul-Token: %s\r\n%s\r\n"
            .formatted(request.target(), token, request.headers());
    raw(agent.settings().ports().http(), latin(head));
  }

  /// Sends GETs as streams whose windows are never opened further.
  void http2(Node agent, List<Request> requests) {
    for (int from = 0; from < requests.size(); from += STREAMS_PER_CONNECTION) {
      List<Request> part =
          requests.subList(from, Math.min(requests.size(), from + STREAMS_PER_CONNECTION));
      raw(
          agent.settings().ports().http(),
          GrpcWire.PREFACE.concat(ConsulWire.joined(part.size(), i -> headers(i, part.get(i)))));
    }
  }

  private Bytes headers(int position, Request request) {
    return GrpcWire.frame(
        GrpcWire.HEADERS, END_STREAM_AND_HEADERS, 2 * position + 1, fields(request, token));
  }

  /// The header block of a request over HTTP/2.
  static Bytes fields(Request request, String token) {
    var block =
        new StringBuilder()
            .append(field(":method", request.method()))
            .append(field(":scheme", "http"))
            .append(field(":authority", "localhost"))
            .append(field(":path", request.target()))
            .append(field("x-consul-token", token));
    request
        .headers()
        .lines()
        .map(line -> line.split(": ", 2))
        .forEach(line -> block.append(field(line[0].toLowerCase(Locale.ROOT), line[1])));
    return latin(block.toString());
  }

  /// A literal field without indexing (RFC 7541, section 6.2.2), of less than 16 kB.
  private static String field(String name, String value) {
    int rest = value.length() - 127;
    String length =
        rest < 0
            ? "" + (char) value.length()
            : "\177" + (char) ((rest & 127) | 128) + (char) (rest >> 7);
    return "\0" + (char) name.length() + name + length + value;
  }

  void raw(int port, Bytes input) {
    var socket = new Socket();
    open.add(socket);
    ignoringClose(() -> {
      socket.setReceiveBufferSize(RECEIVE_BYTES);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      socket.getOutputStream().write(input.shared());
    });
  }

  /// Makes calls of one method over one connection, as an agent behind a blocked link does.
  void calls(Node server, String method, int count, IntFunction<Message> request) {
    ignoringClose(() -> {
      var connection =
          new CallConnection(
              server.settings().ports().server(), method, server.settings().isSecured());
      open.add(connection);
      for (int i = 0; i < count; i++) {
        connection.send(request.apply(i).encode());
      }
      connection.flush();
    });
  }

  /// Sends input in one of Consul's protocols.
  void consul(Node server, int protocol, Bytes input) {
    int port = server.settings().ports().server();
    ignoringClose(() -> {
      ConsulConnection connection =
          server.settings().isSecured()
              ? ConsulConnection.ofAgent(port, protocol)
              : ConsulConnection.plaintext(port, protocol);
      open.add(connection);
      connection.send(input);
    });
  }

  private static void ignoringClose(Sender sender) {
    try {
      sender.send();
    } catch (IOException closed) {
      // The agent has defended itself, or has ended, which the test notices.
    }
  }

  @Override
  public void close() {
    for (AutoCloseable connection : open) {
      try {
        connection.close();
      } catch (Exception e) {
        throw new UncheckedIOException(new IOException(e));
      }
    }
  }
}
