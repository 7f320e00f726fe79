package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/// A process that keeps sessions and TTL checks alive, so that a busy generator cannot delay them.
///
/// Each has an address and a connection of its own. Like Consul's Go client with a TTL of 10 s, it
/// sends a request every 5 s, and a second after a failure. It waits for 5 s for a response, and
/// tries the next agent after a failure.
///
/// Threading: an instance is confined to one thread. In the process, each sender has a thread.
public final class Heartbeats implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private static final AtomicLong SENT = new AtomicLong();
  private static final AtomicLong FAILED = new AtomicLong();
  private static final AtomicLong SLOWEST_NANOS = new AtomicLong();

  private final Process process;

  /// @param ports the HTTP ports of agents on the loopback address
  /// @param paths each gets an empty PUT; number `i` starts with agent `i` modulo their number
  public Heartbeats(List<Integer> ports, List<String> paths) throws IOException {
    this(ports, paths, Optional.empty());
  }

  /// @param authority if present, the ports are those of HTTPS, and each request gets a new
  ///   connection
  Heartbeats(List<Integer> ports, List<String> paths, Optional<Path> authority) throws IOException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    authority.ifPresent(file -> command.add("-Dauthority=" + file));
    command.add(Heartbeats.class.getName());
    command.add(ports.stream().map(String::valueOf).collect(Collectors.joining(",")));
    command.addAll(paths);
    process = Programs.builder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  /// Ends the process, and returns its summary.
  public String finish() throws IOException {
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  /// Runs until standard input ends. Arguments: the ports, separated by commas, and the paths.
  public static void main(String[] args) throws IOException {
    List<Integer> ports = Stream.of(args[0].split(",", -1)).map(Integer::valueOf).toList();
    int count = args.length - 1;
    String authority = System.getProperty("authority");
    SSLSocketFactory tls =
        authority == null ? null : Certificates.jdkContext(Path.of(authority)).getSocketFactory();
    for (int i = 0; i < count; i++) {
      int number = i;
      byte[] address = {127, 2, (byte) (i / 200), (byte) (1 + i % 200)};
      InetAddress source = InetAddress.getByAddress(address);
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            LockSupport.parkNanos(INTERVAL.toNanos() * number / count);
            byte[] request = Requests.putOnce(args[number + 1], "").array();
            for (int agent = number; ; agent++) {
              int port = ports.get(agent % ports.size());
              if (tls == null) {
                sendUntilFailure(source, port, request);
              } else {
                while (sendOverNewConnection(tls, source, port, request)) {
                  LockSupport.parkNanos(INTERVAL.toNanos());
                }
              }
              FAILED.incrementAndGet();
              LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
          });
    }
    var _ = System.in.readAllBytes();
    System.out.printf(
        Locale.ROOT,
        "%d of %d failed, the slowest success took %.0f ms%n",
        FAILED.get(),
        SENT.get(),
        SLOWEST_NANOS.get() / 1e6);
  }

  private static void sendUntilFailure(InetAddress source, int port, byte[] request) {
    long startNanos = System.nanoTime();
    SENT.incrementAndGet();
    try (var socket = new Socket()) {
      connect(socket, source, port);
      while (ask(socket, request) == 200) {
        SLOWEST_NANOS.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        LockSupport.parkNanos(INTERVAL.toNanos());
        startNanos = System.nanoTime();
        SENT.incrementAndGet();
      }
    } catch (IOException e) {
      // The caller counts it like an error status.
    }
  }

  /// Returns whether the request has succeeded.
  private static boolean sendOverNewConnection(
      SSLSocketFactory tls, InetAddress source, int port, byte[] request) {
    long startNanos = System.nanoTime();
    SENT.incrementAndGet();
    try (Socket socket = tls.createSocket()) {
      connect(socket, source, port);
      if (ask(socket, request) != 200) {
        return false;
      }
      SLOWEST_NANOS.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
      return true;
    } catch (IOException _) {
      return false; // the caller counts it like an error status
    }
  }

  private static void connect(Socket socket, InetAddress source, int port) throws IOException {
    socket.bind(new InetSocketAddress(source, 0));
    socket.setSoTimeout((int) INTERVAL.toMillis());
    socket.connect(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) INTERVAL.toMillis());
  }

  /// Sends a request, and returns the status of its response.
  private static int ask(Socket socket, byte[] request) throws IOException {
    socket.getOutputStream().write(request);

    var response = new ResponseParser();
    byte[] received = new byte[4096];
    int length;
    do {
      length = socket.getInputStream().read(received);
      if (length < 0) {
        throw new EOFException();
      }
    } while (!response.feed(ByteBuffer.wrap(received, 0, length)));
    return response.status();
  }
}
