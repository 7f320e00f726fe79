package org.consulkv.ports.rpc;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;

/// Calls other agents. All calls to an address share a connection, which is opened on first use.
///
/// A caller names the datacenter that the server's certificate must prove. It is never derived from
/// the address, because gossip would then decide which certificate is accepted.
///
/// Threading: thread-safe. Futures complete on network threads, which must not be blocked.
public interface RpcClient extends AutoCloseable {
  /// The timeout of a call that is only meant to end with its connection. The connection counts as
  /// idle meanwhile, so it asks for few heartbeats.
  Duration HELD = Duration.ofDays(1);

  /// Sends a request and completes with the response, or fails with an [RpcException]. Cancelling
  /// the future also cancels the call on the other side. The future may be [Abandonable].
  ///
  /// @param timeout time after which the call fails with [RpcException.Reason#LOST]
  CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout);

  /// Sends a request of any length and returns the response as a stream. Blocks. Closing the
  /// response early cancels the call.
  ///
  /// @throws RpcException if the other side refuses or is not reachable
  InputStream exchange(InetSocketAddress to, String method, InputStream request) throws IOException;

  /// Returns a client for the servers of a datacenter, which verifies that they belong to it. It is
  /// closed with this one.
  default RpcClient in(String datacenter) {
    return this;
  }

  /// Makes one call on each new connection before all others, which fail as unsent if it gets no
  /// answer, or one that shows the wrong agent at the address. An agent that refuses the call
  /// passes.
  default void checkPeers(PeerCheck check) {}

  /// Closes the open connections, whose calls fail. Further calls open new ones.
  default void disconnect() {}

  /// A call without a request that identifies the agent at an address.
  ///
  /// @param refusalReason returns why the agent that gave an answer must not be called. It must not
  ///   block or throw
  record PeerCheck(
      String method, Duration timeout, Function<Bytes, Optional<String>> refusalReason) {}

  @Override
  void close();
}
