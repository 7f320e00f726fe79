package org.consulkv.app;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.LineNumberReader;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Runs one command per line of standard input in a single process, to record the start-up cache of
/// the command line (`bin/train`). A line that starts with `?` is repeated until it succeeds;
/// `@8600 name` sends a DNS query to an agent, and `>URL body` an HTTP `PUT`.
final class StartupCacheTraining {
  /// Time for three agents to start and elect a leader on a busy machine.
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final byte SRV = 33;
  private static final Duration RETRY = Duration.ofMillis(20);

  public static void main(String[] args) throws IOException {
    LineNumberReader lines =
        new LineNumberReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith("@")) {
        queryDns(line.substring(1).split(" ", 2));
        continue;
      }
      if (line.startsWith(">")) {
        put(line.substring(1).split(" ", 2));
        continue;
      }
      boolean repeat = line.startsWith("?");
      List<String> words = List.of((repeat ? line.substring(1) : line).trim().split(" +", -1));
      if (run(words, repeat) != 0) {
        throw new IllegalStateException("line " + lines.getLineNumber() + " failed: " + line);
      }
    }
  }

  private static int run(List<String> words, boolean repeat) {
    long start = System.nanoTime();
    int status = Main.run(words);
    while (repeat && status != 0 && System.nanoTime() - start < TIMEOUT.toNanos()) {
      LockSupport.parkNanos(RETRY.toNanos());
      status = Main.run(words);
    }
    return status;
  }

  /// Tolerates server errors: on a busy machine, the leader can change.
  private static void put(String[] urlAndBody) throws IOException {
    var request =
        (HttpURLConnection) URI.create(urlAndBody[0]).toURL().openConnection(Proxy.NO_PROXY);
    request.setRequestMethod("PUT");
    request.setReadTimeout((int) TIMEOUT.toMillis());
    request.setDoOutput(true);
    request.getOutputStream().write(urlAndBody[1].getBytes(StandardCharsets.UTF_8));
    if (request.getResponseCode() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
      // Throws if the request was refused.
      request.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }

  /// Asks for SRV records and waits for any response.
  private static void queryDns(String[] portAndName) throws IOException {
    ByteArrayOutputStream question = new ByteArrayOutputStream();
    question.writeBytes(new byte[] {0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    for (String label : portAndName[1].split("\\.", -1)) {
      question.write(label.length());
      question.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
    }
    question.writeBytes(new byte[] {0, 0, SRV, 0, 1});
    byte[] bytes = question.toByteArray();
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      InetAddress loopback = InetAddress.getLoopbackAddress();
      socket.send(
          new DatagramPacket(bytes, bytes.length, loopback, Integer.parseInt(portAndName[0])));
      socket.receive(new DatagramPacket(new byte[512], 512));
    }
  }

  private StartupCacheTraining() {}
}
