package org.consulkv.faults.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.node.TimeLimits;

/// The response of a server to the bytes sent on one connection.
///
/// @param answer each byte as one character
/// @param closed whether the server closed the connection
record Exchange(String answer, boolean closed) {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int SHOWN_BYTES = 4_000;
  private static final int RETRY_MILLIS = 500;
  private static final int TRIES = (int) TimeLimits.RESPONSE.toMillis() / RETRY_MILLIS;
  private static final int HANDSHAKE_MILLIS = 30_000;

  /// Sends the input over a new connection to the loopback address and reads until the server
  /// closes it, the response is complete, or nothing arrives for some time.
  ///
  /// @param silence how long to wait for more
  /// @param complete whether the response is complete
  static Exchange with(int port, Bytes input, Duration silence, Predicate<String> complete) {
    return with(SocketFactory.getDefault(), port, input, silence, complete);
  }

  /// The same with other sockets, such as those of TLS.
  static Exchange with(
      SocketFactory sockets, int port, Bytes input, Duration silence, Predicate<String> complete) {
    try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
      socket.setTcpNoDelay(true);
      if (socket instanceof SSLSocket tls) {
        tls.setSoTimeout(HANDSHAKE_MILLIS);
        tls.startHandshake();
      }
      socket.setSoTimeout(Math.toIntExact(silence.toMillis()));
      InputStream in = socket.getInputStream();
      try {
        socket.getOutputStream().write(input.shared());
      } catch (SocketException | SSLException refused) {
        return read(in, complete); // the server may have sent the reason
      }
      Exchange exchange = read(in, complete);
      if (!socket.isClosed()) {
        socket.setSoTimeout(1); // closing a TLS socket waits for input
      }
      return exchange;
    } catch (IOException e) {
      throw new UncheckedIOException("no connection to port " + port, e);
    }
  }

  /// Sends datagrams, and repeats the last one until it is answered.
  ///
  /// @param answered whether this is the answer to the last one
  /// @return all answers
  static List<String> datagrams(
      int port, List<Bytes> input, Bytes last, Predicate<String> answered) {
    List<String> answers = new ArrayList<>();
    try (var socket = new DatagramSocket()) {
      socket.connect(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout(RETRY_MILLIS);
      for (Bytes packet : input) {
        socket.send(new DatagramPacket(packet.shared(), packet.length()));
      }
      for (int tries = 0; tries < TRIES; tries++) {
        socket.send(new DatagramPacket(last.shared(), last.length()));
        if (receive(socket, answers, answered)) {
          return answers;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("no datagrams to port " + port, e);
    }
    throw new AssertionError(
        "no answer from port "
            + port
            + " after "
            + input.stream().map(Exchange::printable).toList());
  }

  private static boolean receive(
      DatagramSocket socket, List<String> answers, Predicate<String> answered) throws IOException {
    var packet = new DatagramPacket(new byte[BUFFER_BYTES], BUFFER_BYTES);
    try {
      String answer;
      do {
        socket.receive(packet);
        answer = new String(packet.getData(), 0, packet.getLength(), ISO_8859_1);
        answers.add(answer);
      } while (!answered.test(answer));
      return true;
    } catch (SocketTimeoutException silent) {
      return false;
    }
  }

  /// Formats bytes as text with hexadecimal escapes.
  static String printable(Bytes bytes) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < Math.min(bytes.length(), SHOWN_BYTES); i++) {
      int value = bytes.at(i);
      if (value >= ' ' && value < 0x7f) {
        text.append((char) value);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits((byte) value));
      }
    }
    return text.append(bytes.length() > SHOWN_BYTES ? "..." : "").toString();
  }

  private static Exchange read(InputStream in, Predicate<String> complete) throws IOException {
    var answer = new ByteArrayOutputStream();
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        answer.write(buffer, 0, read);
        if (complete.test(answer.toString(ISO_8859_1))) {
          return new Exchange(answer.toString(ISO_8859_1), false);
        }
      }
    } catch (SocketTimeoutException silent) {
      return new Exchange(answer.toString(ISO_8859_1), false);
    } catch (SocketException | SSLException reset) {
      return new Exchange(answer.toString(ISO_8859_1), true); // the server did not read everything
    }
    return new Exchange(answer.toString(ISO_8859_1), true);
  }
}
