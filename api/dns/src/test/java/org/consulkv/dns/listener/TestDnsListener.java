package org.consulkv.dns.listener;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.dns.TestCatalog;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.rpc.SocketTransport;
import org.consulkv.testkit.machine.FreePort;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;

/// A DNS listener for a [TestCatalog] on a free port of the loopback address, with a simple client.
final class TestDnsListener implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;

  final TestCatalog catalog;
  private final DnsListener listener;

  TestDnsListener(TestCatalog catalog, SocketTransport transport) {
    this(catalog, transport, "127.0.0.1");
  }

  TestDnsListener(TestCatalog catalog, SocketTransport transport, String address) {
    this.catalog = catalog;
    AnswerSource source = catalog.source();
    try {
      listener =
          DnsListener.start(
              source,
              List.of(new ListenAddress.Tcp(address, FreePort.next())),
              new SystemRandomSource(),
              new SystemClock(),
              (_, _, _) -> {},
              Runtime.getRuntime().availableProcessors(),
              transport);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  InetSocketAddress address() {
    return listener.addresses().getFirst();
  }

  int port() {
    return address().getPort();
  }

  Message ask(String name, int type) {
    return ask(message(name, type), false);
  }

  Message askOverTcp(String name, int type) {
    return ask(message(name, type), true);
  }

  static Message message(String name, int type) {
    try {
      return Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// The message with its length, as it is sent over TCP.
  static byte[] framed(Message message) {
    byte[] bytes = message.toWire();
    return ByteBuffer.allocate(2 + bytes.length).putShort((short) bytes.length).put(bytes).array();
  }

  Message ask(Message question, boolean tcp) {
    try {
      byte[] answer = tcp ? overTcp(question.toWire()) : overUdp(question.toWire());
      return new Message(answer);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  byte[] overUdp(byte[] question) throws IOException {
    try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.send(new DatagramPacket(question, question.length, address()));
      DatagramPacket answer = new DatagramPacket(new byte[65_535], 65_535);
      socket.receive(answer);
      return java.util.Arrays.copyOf(answer.getData(), answer.getLength());
    }
  }

  byte[] overTcp(byte[] question) throws IOException {
    try (Socket socket = new Socket(address().getAddress(), port())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeShort(question.length);
      out.write(question);
      out.flush();
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return in.readNBytes(in.readUnsignedShort());
    }
  }

  @Override
  public void close() {
    listener.close();
  }
}
