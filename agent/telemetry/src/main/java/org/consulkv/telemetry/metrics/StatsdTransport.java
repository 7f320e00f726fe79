package org.consulkv.telemetry.metrics;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import org.consulkv.base.text.HostPort;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.telemetry.unix.UnixDatagram;
import org.jspecify.annotations.Nullable;

/// Delivers packets of lines to a collector. Host names are resolved for each attempt.
///
/// Threading: one thread sends, and blocks. Any thread may close.
interface StatsdTransport {
  void send(List<byte[]> packets) throws IOException;

  default void close() throws IOException {}

  /// UDP, or a Unix socket.
  static StatsdTransport datagrams(String address) {
    if (address.startsWith(StatsdConfig.UNIX)) {
      return packets -> {
        for (byte[] packet : packets) {
          UnixDatagram.send(address.substring(StatsdConfig.UNIX.length()), packet);
        }
      };
    }
    return packets -> {
      InetSocketAddress target = resolve(address);
      try (DatagramChannel channel = DatagramChannel.open()) {
        for (byte[] packet : packets) {
          channel.send(ByteBuffer.wrap(packet), target);
        }
      }
    };
  }

  private static InetSocketAddress resolve(String address) throws IOException {
    HostPort parsed = HostPort.parse(address);
    return new InetSocketAddress(InetAddress.getByName(parsed.host()), parsed.port());
  }

  /// A TCP connection, which is opened again after a failure.
  final class Tcp implements StatsdTransport {
    private static final int CONNECT_MILLIS = 5_000;

    private final String address;
    private volatile @Nullable Socket socket;
    private volatile boolean closed;

    Tcp(String address) {
      this.address = address;
    }

    @Override
    public void send(List<byte[]> packets) throws IOException {
      Socket current = socket;
      if (current == null || current.isClosed()) {
        current = new Socket();
        socket = current;
      }
      try {
        if (closed) {
          throw new IOException("the agent stops");
        }
        if (!current.isConnected()) {
          current.connect(resolve(address), CONNECT_MILLIS);
        }
        for (byte[] packet : packets) {
          current.getOutputStream().write(packet);
        }
      } catch (IOException e) {
        current.close();
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      closed = true;
      Socket current = socket;
      if (current != null) {
        current.close();
      }
    }
  }
}
