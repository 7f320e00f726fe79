package org.consulkv.dns.listener;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.consulkv.testkit.machine.FreePort;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// A DNS server whose behaviour the test defines. It truncates responses above 512 bytes over UDP.
final class FakeRecursor implements AutoCloseable {
  private final DatagramSocket socket;
  private final ServerSocket listener;
  private final AtomicInteger asked = new AtomicInteger();
  private final Function<Message, Optional<Message>> behaviour;

  /// @param behaviour returns the answer to a query; empty for no answer
  FakeRecursor(Function<Message, Optional<Message>> behaviour) {
    this.behaviour = behaviour;
    try {
      int port = FreePort.next();
      socket = new DatagramSocket(port, InetAddress.getLoopbackAddress());
      listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    Thread.startVirtualThread(this::serveUdp);
    Thread.startVirtualThread(this::serveTcp);
  }

  /// Answers every query for an address with the same one.
  static FakeRecursor knowing(String address) {
    return new FakeRecursor(question ->
        Optional.of(response(question, question.getQuestion().getName() + " 60 A " + address)));
  }

  /// Answers every query with these records, each in the form `name ttl type data`.
  static FakeRecursor answering(String... records) {
    return new FakeRecursor(question -> Optional.of(response(question, records)));
  }

  /// Resolves names from these records, in which each alias precedes its target.
  static FakeRecursor serving(String... records) {
    return new FakeRecursor(question -> {
      Message answer = response(question);
      Name name = question.getQuestion().getName();
      for (String text : records) {
        Record record = parse(text);
        if (record.getName().equals(name) && record instanceof CNAMERecord alias) {
          answer.addRecord(alias, Section.ANSWER);
          name = alias.getTarget();
        } else if (record.getName().equals(name)
            && record.getType() == question.getQuestion().getType()) {
          answer.addRecord(record, Section.ANSWER);
        }
      }
      return Optional.of(answer);
    });
  }

  private static Record parse(String text) {
    String[] parts = text.split(" ", 4);
    try {
      return Record.fromString(
          Name.fromString(parts[0]),
          Type.value(parts[2]),
          DClass.IN,
          Long.parseLong(parts[1]),
          parts[3],
          Name.root);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static FakeRecursor saying(int rcode) {
    return new FakeRecursor(question -> {
      Message answer = response(question);
      answer.getHeader().setRcode(rcode);
      return Optional.of(answer);
    });
  }

  static Message response(Message question, String... records) {
    Message answer = new Message(question.getHeader().getID());
    answer.getHeader().setFlag(Flags.QR);
    answer.getHeader().setFlag(Flags.RA);
    answer.addRecord(question.getQuestion(), Section.QUESTION);
    for (String record : records) {
      answer.addRecord(parse(record), Section.ANSWER);
    }
    return answer;
  }

  String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  int asked() {
    return asked.get();
  }

  private void serveUdp() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
        socket.receive(packet);
        asked.incrementAndGet();
        Optional<Message> answer =
            behaviour.apply(
                new Message(java.util.Arrays.copyOf(packet.getData(), packet.getLength())));
        if (answer.isPresent()) {
          byte[] bytes = answer.get().toWire(512);
          socket.send(new DatagramPacket(bytes, bytes.length, packet.getSocketAddress()));
        }
      }
    } catch (IOException _) {
      return; // closed
    }
  }

  private void serveTcp() {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        var in = new DataInputStream(client.getInputStream());
        Message question = new Message(in.readNBytes(in.readUnsignedShort()));
        asked.incrementAndGet();
        Optional<Message> answer = behaviour.apply(question);
        if (answer.isPresent()) {
          client.getOutputStream().write(TestDnsListener.framed(answer.get()));
        }
      } catch (IOException _) {
        // The client or the listener was closed.
      }
    }
  }

  @Override
  public void close() {
    socket.close();
    try {
      listener.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
