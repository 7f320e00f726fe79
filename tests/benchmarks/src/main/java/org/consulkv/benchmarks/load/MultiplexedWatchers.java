package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Blocking queries or streams on HTTP/2 connections with 1,000 each, from one address to a server
/// with the default limits. One write changes what all of them watch.
record MultiplexedWatchers(int watchers, boolean streams) implements Workload {
  private static final int PER_CONNECTION = 1000;
  private static final int ROUNDS = 3;

  @Override
  public Measurement run(Setting setting) throws IOException {
    List<Multiplexed> connections = new ArrayList<>();
    try (ServerProcess server = ServerProcess.withDefaultLimits(setting.consul())) {
      Client.awaitOk(server, Requests.put("bench/key").with(0));
      try (Client writer = Client.connect(server.http())) {
        long emptyBytes = server.liveHeapBytes();
        for (int i = 0; i < watchers; i += PER_CONNECTION) {
          connections.add(new Multiplexed(server, Math.min(PER_CONNECTION, watchers - i)));
        }
        return measure(server, writer, connections, emptyBytes);
      }
    } finally {
      for (Multiplexed connection : connections) {
        connection.socket.close();
      }
    }
  }

  private Measurement measure(
      ServerProcess server, Client writer, List<Multiplexed> connections, long emptyBytes)
      throws IOException {
    double[] millis = new double[ROUNDS];
    double cpuBefore = 0;
    long heapBytes = 0;
    for (int round = -ROUNDS; round < ROUNDS; round++) { // the first half warms up
      if (round == 0) {
        cpuBefore = server.cpuSeconds();
      }
      if (round == -ROUNDS || !streams) {
        writer.sendOk(Requests.get("/v1/kv/bench/key"));
        for (Multiplexed connection : connections) {
          connection.subscribe(writer.index());
        }
      }
      Watchers.awaitQuiet(server);
      if (round == -ROUNDS) {
        heapBytes = server.liveHeapBytes() - emptyBytes;
      }
      long start = System.nanoTime();
      writer.sendOk(Requests.put("bench/key").with(round + 1L + ROUNDS));
      for (Multiplexed connection : connections) {
        connection.awaitChange();
      }
      millis[Math.max(round, 0)] = (System.nanoTime() - start) / 1e6;
    }
    Arrays.sort(millis);
    return Measurement.of(
        millis[ROUNDS / 2],
        "last of %,d after %.0f ms | %.1f us per delivery | %.1f kB of heap each, %.0f MB resident",
        watchers,
        millis[ROUNDS / 2],
        (server.cpuSeconds() - cpuBefore) * 1e6 / ROUNDS / watchers,
        heapBytes / 1e3 / watchers,
        server.residentBytes() / 1e6);
  }

  /// A connection whose windows are wide enough for the whole measurement.
  private final class Multiplexed {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final Socket socket = new Socket();
    private final DataInputStream in;
    private final DataOutputStream out;
    private final int count;
    private int nextId = 1;
    private int deliveries;

    Multiplexed(ServerProcess server, int count) throws IOException {
      this.count = count;
      socket.connect(server.http());
      socket.setSoTimeout(120_000);
      socket.setTcpNoDelay(true);
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
      out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
      out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
      write(SETTINGS, 0, 0, new byte[0]);
      write(WINDOW_UPDATE, 0, 0, new byte[] {0x40, 0, 0, 0});
    }

    /// Returns when the server has received the requests, and each stream has had its first event.
    void subscribe(long index) throws IOException {
      for (int i = 0; i < count; i++, nextId += 2) {
        var block = new ByteArrayOutputStream();
        block.writeBytes(new byte[] {(byte) 0x82, (byte) 0x86}); // GET and http
        field(block, ":authority", "127.0.0.1");
        field(block, ":path", "/v1/kv/bench/?recurse&wait=600s&index=" + index);
        field(block, "accept", streams ? "application/x-ndjson" : "application/json");
        write(HEADERS, END_STREAM | END_HEADERS, nextId, block.toByteArray());
      }
      if (streams) {
        out.flush();
        awaitChange();
      }
      write(PING, 0, 0, new byte[8]);
      out.flush();
      while (read() != PING) {
        if (deliveries > 0) {
          throw new IOException("a request was answered before the change; is the heap too small?");
        }
      }
    }

    void awaitChange() throws IOException {
      while (deliveries < count) {
        read();
      }
      deliveries = 0;
    }

    /// Reads a frame and returns its type.
    private int read() throws IOException {
      int lengthAndType = in.readInt();
      int type = lengthAndType & 0xff;
      boolean ends = (in.readByte() & END_STREAM) != 0 && (type == DATA || type == HEADERS);
      in.readInt();
      byte[] payload = in.readNBytes(lengthAndType >>> 8);
      String text = new String(payload, ISO_8859_1);
      if (type == RST_STREAM || type == GOAWAY || (streams && ends)) {
        throw new IOException("a watcher was ended by a frame of type " + type + ": " + text);
      }
      if (streams ? type == DATA && text.endsWith("\n") : ends) {
        deliveries++;
      }
      return type;
    }

    /// Writes a literal field whose name and value are shorter than 127 bytes (RFC 7541).
    private static void field(ByteArrayOutputStream block, String name, String value) {
      block.write(0);
      for (String text : List.of(name, value)) {
        block.write(text.length());
        block.writeBytes(text.getBytes(ISO_8859_1));
      }
    }

    private void write(int type, int flags, int streamId, byte[] payload) throws IOException {
      out.writeInt(payload.length << 8 | type);
      out.writeByte(flags);
      out.writeInt(streamId);
      out.write(payload);
    }
  }
}
