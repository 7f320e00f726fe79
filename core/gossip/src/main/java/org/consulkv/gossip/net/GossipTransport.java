package org.consulkv.gossip.net;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.wire.StreamMessage;

/// Carries the messages of one member: packets, and exchanges of one message and its answer.
///
/// Threading: confined to the gossip loop, on which its futures complete.
public interface GossipTransport {
  /// Starts to listen. May block, and is not called on the gossip loop.
  @FunctionalInterface
  interface Factory {
    /// @throws IOException if the address cannot be bound
    GossipTransport bind(MessageCodec codec, Receiver receiver) throws IOException;
  }

  /// Handles the messages of other members, on the gossip loop.
  interface Receiver {
    void received(Address from, List<SwimMessage> packet);

    /// Returns the encoded answer of an exchange, if there is one.
    Optional<Bytes> answer(Address from, StreamMessage message);
  }

  /// The port that it listens on.
  int port();

  /// Sends the messages in one packet, which may get lost.
  void send(Address to, boolean checksum, List<SwimMessage> messages);

  /// Sends a message and returns the answer. The future fails with an [IOException] that has the
  /// reason; that is a [ConnectException] if there was no connection.
  CompletableFuture<StreamMessage> exchange(Address with, StreamMessage message, Duration timeout);

  void close();
}
