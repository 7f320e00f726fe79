package org.consulkv.app;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Arrays;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// A DNS server that returns one IPv4 address for every name. Names that start with `alias` lead to
/// it through a CNAME record.
final class FixedAddressDnsServer implements AutoCloseable {
  private static final Name CANONICAL = Name.fromConstantString("canonical.example.net.");

  private final DatagramSocket socket;
  private final InetAddress returned;

  /// Returns the address 192.0.2.1.
  FixedAddressDnsServer() throws IOException {
    this("192.0.2.1");
  }

  FixedAddressDnsServer(String returned) throws IOException {
    this.returned = InetAddress.ofLiteral(returned);
    socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    Thread.startVirtualThread(this::run);
  }

  String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  private void run() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        byte[] answer = answer(new Message(Arrays.copyOf(packet.getData(), packet.getLength())));
        socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException _) {
      return; // closed
    }
  }

  private byte[] answer(Message message) {
    message.getHeader().setFlag(Flags.QR);
    message.getHeader().setFlag(Flags.RA);
    Name name = message.getQuestion().getName();
    if (name.toString().startsWith("alias")) {
      message.addRecord(new CNAMERecord(name, DClass.IN, 60, CANONICAL), Section.ANSWER);
      name = CANONICAL;
    }
    if (message.getQuestion().getType() == Type.A) {
      message.addRecord(new ARecord(name, DClass.IN, 60, returned), Section.ANSWER);
    }
    return message.toWire();
  }

  @Override
  public void close() {
    socket.close();
  }
}
