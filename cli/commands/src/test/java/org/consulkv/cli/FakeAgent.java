package org.consulkv.cli;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// An agent that returns prepared responses and records requests.
///
/// Threading: one thread for each connection. The requests may be read after the command has ended.
public final class FakeAgent implements AutoCloseable {
  /// Distinguishes our agents from Consul's. It is answered as by ours, and not recorded.
  public static final String PROBE = "GET /v1/kv-renew/probe";

  private static final String ANY = "*";

  private final ServerSocket listener;
  private final Thread server;
  private final Map<String, List<byte[]>> answers = new ConcurrentHashMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<String> hanging = new CopyOnWriteArrayList<>();
  private final List<String> heads = new CopyOnWriteArrayList<>();
  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean keepsConnections;
  private volatile boolean isConsul;

  public FakeAgent() {
    on(PROBE, 405, "");
    try {
      listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new IllegalStateException("no port for the fake agent", e);
    }
    server = Thread.ofVirtual().start(this::serve);
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /// Prepares the response to `METHOD path?query`. Several responses to the same request are
  /// returned in order, and the last one is repeated.
  public FakeAgent on(String request, int status, String body, String... headers) {
    StringBuilder answer = new StringBuilder("HTTP/1.1 " + status + " Status\r\n");
    for (String header : headers) {
      answer.append(header).append("\r\n");
    }
    answer.append("Content-Length: ").append(body.getBytes(StandardCharsets.UTF_8).length);
    return onBytes(request, answer.append("\r\n\r\n").append(body).toString());
  }

  /// Prepares the response to all other requests, which is 404 by default.
  public FakeAgent otherwise(int status, String body) {
    return on(ANY, status, body);
  }

  /// Records the [#PROBE], and answers it as Consul does.
  public FakeAgent asConsul() {
    isConsul = true;
    answers.remove(PROBE);
    return on(PROBE, 404, "");
  }

  /// Leaves a request without a response until the client closes its connection.
  public FakeAgent hangOn(String request) {
    hanging.add(request);
    return this;
  }

  /// Prepares the exact bytes of a response, after which the connection is closed.
  public FakeAgent onBytes(String request, String answer) {
    return onBytes(request, answer.getBytes(StandardCharsets.UTF_8));
  }

  public FakeAgent onBytes(String request, byte[] answer) {
    answers.computeIfAbsent(request, key -> new ArrayList<>()).add(answer);
    return this;
  }

  /// Waits for a further request after each response, instead of closing the connection. A response
  /// without any bytes still closes it.
  public FakeAgent keepConnections() {
    keepsConnections = true;
    return this;
  }

  /// The number of connections that it has accepted.
  public int connections() {
    return connections.get();
  }

  /// Returns all requests as `METHOD path?query`, followed by a space and the body if there is one.
  public List<String> requests() {
    return List.copyOf(requests);
  }

  /// Returns the request line and headers of the last request.
  public String lastHead() {
    return heads.get(heads.size() - 1);
  }

  private void serve() {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        connections.incrementAndGet();
        Thread.ofVirtual().start(() -> answer(socket));
      } catch (IOException e) {
        return;
      }
    }
  }

  private void answer(Socket socket) {
    try (socket) {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      do {
        String head = readHead(in);
        String body = new String(in.readNBytes(length(head)), StandardCharsets.UTF_8);
        String request = head.substring(0, head.indexOf(" HTTP/1.1"));
        heads.add(head);
        if (isConsul || !request.equals(PROBE)) {
          requests.add(body.isEmpty() ? request : request + " " + body);
        }
        if (hanging.contains(request)) {
          in.transferTo(OutputStream.nullOutputStream());
        } else {
          byte[] response = next(request);
          if (response.length == 0) {
            return;
          }
          socket.getOutputStream().write(response);
        }
      } while (keepsConnections);
    } catch (IOException e) {
      // The command has closed the connection. Tests check the command's output.
    }
  }

  private byte[] next(String request) {
    List<byte[]> prepared = answers.get(answers.containsKey(request) ? request : ANY);
    if (prepared == null) {
      return "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.UTF_8);
    }
    synchronized (prepared) {
      return prepared.size() > 1 ? prepared.remove(0) : prepared.get(0);
    }
  }

  private static String readHead(InputStream in) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    while (!head.toString(StandardCharsets.UTF_8).endsWith("\r\n\r\n")) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("the request ended early: " + head);
      }
      head.write(next);
    }
    return head.toString(StandardCharsets.UTF_8);
  }

  private static int length(String head) {
    int start = head.indexOf("Content-Length: ");
    return start < 0 ? 0 : Integer.parseInt(head.substring(start + 16, head.indexOf('\r', start)));
  }

  @Override
  public void close() {
    try {
      listener.close();
      server.join(); // Wait until the port is closed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new IllegalStateException("the fake agent does not close", e);
    }
  }
}
