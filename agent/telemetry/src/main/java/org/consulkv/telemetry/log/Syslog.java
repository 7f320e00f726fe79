package org.consulkv.telemetry.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.telemetry.unix.UnixDatagram;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends messages to the local syslog daemon, in the format of syslog(3). A daemon that is slow or
/// absent loses messages, and never delays the agent.
///
/// Threading: thread-safe. The socket and its state are confined to the sender's thread.
final class Syslog implements AutoCloseable {
  static final Path SOCKET = Path.of("/dev/log");

  private static final Logger LOG = LoggerFactory.getLogger(Syslog.class);
  private static final int MAX_QUEUED = 1024;
  private static final int MAX_CHARACTERS = 8192;
  private static final int CLOSE_SECONDS = 2;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.ROOT);

  private final Path socket;
  private final int facility;
  private final String tag = " consul[" + ProcessHandle.current().pid() + "]: ";
  private final ThreadPoolExecutor sender =
      ThreadPool.of("syslog", 1, MAX_QUEUED, new ThreadPoolExecutor.DiscardPolicy());

  /// Only for a daemon that takes no datagrams.
  private @Nullable SocketChannel stream;

  private boolean failing;

  /// @param facility its number in RFC 5424
  Syslog(Path socket, int facility) {
    this.socket = socket;
    this.facility = facility;
  }

  /// Queues a message. Line breaks become spaces, because they end a message in a stream.
  void write(LogLevel level, OffsetDateTime time, String text) {
    String line =
        text.substring(0, Math.min(text.length(), MAX_CHARACTERS)).strip().replace('\n', ' ');
    String header = "<" + (8 * facility + severity(level)) + ">" + TIME.format(time) + tag;
    byte[] message = (header + line + "\n").getBytes(UTF_8);
    sender.execute(() -> deliver(message));
  }

  /// As in Consul, INFO is a notice and DEBUG is informational.
  private static int severity(LogLevel level) {
    return switch (level) {
      case ERROR -> 3;
      case WARN -> 4;
      case INFO -> 5;
      case DEBUG -> 6;
      case TRACE -> 7;
    };
  }

  private void deliver(byte[] message) {
    try {
      send(message);
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        failing = true;
        LOG.atWarn()
            .addKeyValue("file", socket)
            .addKeyValue("error", e.getMessage())
            .log("cannot reach syslog; it loses messages until it is back");
      }
    }
  }

  private void send(byte[] message) throws IOException {
    if (stream == null) {
      try {
        UnixDatagram.send(socket.toString(), message);
        return;
      } catch (IOException _) {
        stream = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      }
    }
    try {
      stream.write(ByteBuffer.wrap(message));
    } catch (IOException e) {
      disconnect();
      throw e;
    }
  }

  private void disconnect() throws IOException {
    SocketChannel open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }

  /// Waits briefly for the queued messages, because the last ones say why the agent stops.
  @Override
  public void close() throws IOException {
    sender.shutdown();
    try {
      if (sender.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        disconnect();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
