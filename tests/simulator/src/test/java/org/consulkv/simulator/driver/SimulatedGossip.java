package org.consulkv.simulator.driver;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.net.GossipTransport;
import org.consulkv.gossip.net.MessageCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.ports.Timers;
import org.consulkv.simulator.machine.Network;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.Socket;

/// The gossip sockets of one agent. The protocol above them is the real one.
///
/// Threading: confined to the simulation's thread.
final class SimulatedGossip implements GossipTransport {
  private static final int MAX_MESSAGE_BYTES = 1 << 20;

  private final SimulatedProcess process;
  private final Address self;
  private final MessageCodec codec;
  private final Network network;

  SimulatedGossip(SimulatedProcess process, int port, MessageCodec codec, Receiver receiver) {
    this.process = process;
    this.codec = codec;
    self = Address.of(new InetSocketAddress(process.host().address(), port));
    network = process.world().network();
    process.listen(port, receiver);
  }

  @Override
  public int port() {
    return self.port();
  }

  @Override
  public void send(Address to, boolean checksum, List<SwimMessage> messages) {
    network.sendPacket(
        process.host(), to.toSocketAddress(), Receiver.class, it -> it.received(self, messages));
  }

  @Override
  public CompletableFuture<StreamMessage> exchange(
      Address with, StreamMessage message, Duration timeout) {
    return network
        .connect(process, with.toSocketAddress(), timeout)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                new ConnectException("dial tcp " + with + ": " + failure.getMessage())))
        .thenCompose(socket -> exchange(socket, message, timeout));
  }

  private CompletableFuture<StreamMessage> exchange(
      Socket socket, StreamMessage message, Duration timeout) {
    var answer = new CompletableFuture<StreamMessage>();
    Timers.Scheduled timer =
        process.after(timeout, () -> answer.completeExceptionally(new IOException("timed out")));
    socket.onClose(
        () -> answer.completeExceptionally(new IOException("connection closed by the other side")));
    socket.send(() -> {
      socket
          .service(Receiver.class)
          .answer(self, message)
          .ifPresent(bytes -> socket.peer().send(() -> answer.complete(decode(bytes))));
      socket.peer().close();
    });
    return answer.whenComplete((_, _) -> {
      timer.cancel();
      socket.close();
    });
  }

  private StreamMessage decode(Bytes answer) {
    try {
      return codec.decodeStream(answer, MAX_MESSAGE_BYTES);
    } catch (MalformedException e) {
      throw new IllegalStateException("an agent has sent a malformed answer", e);
    }
  }

  /// The port closes with the process.
  @Override
  public void close() {}
}
