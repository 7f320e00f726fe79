package org.consulkv.gossip.net;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.collection.HashTables;
import org.consulkv.gossip.serf.SerfConfig;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.jspecify.annotations.Nullable;

/// The configuration of this member of a pool.
///
/// @param name unique in the pool
/// @param bind the address to listen on; port 0 selects a free one
/// @param advertise the address that others use instead; required if `bind` is a wildcard address
/// @param versions the protocol versions that this member advertises
/// @param compress whether messages are compressed if that makes them smaller
/// @param encryption how keys are used, if there are any
/// @param streamTimeout limits connecting, and each wait for more bytes in an exchange over TCP
/// @param admission decides which members may belong to the pool
/// @param snapshot the file from which this member rejoins after a restart; null disables this
/// @param rejoinAfterLeave whether to rejoin even if this member had left
public record PoolConfig(
    SerfConfig serf,
    String name,
    InetSocketAddress bind,
    @Nullable Address advertise,
    Map<String, String> tags,
    ProtocolVersions versions,
    boolean compress,
    EncryptionMode encryption,
    Duration streamTimeout,
    MemberAdmission admission,
    @Nullable Path snapshot,
    boolean rejoinAfterLeave) {
  public PoolConfig {
    tags = HashTables.copyOf(tags);
  }

  /// How the keys are used. To encrypt a running pool, its members first get a key, then encrypt
  /// what they send, and finally reject what is not encrypted.
  ///
  /// @param verifyIncoming whether messages that are not encrypted are rejected
  /// @param verifyOutgoing whether messages are sent encrypted
  public record EncryptionMode(boolean verifyIncoming, boolean verifyOutgoing) {
    public static final EncryptionMode FULL = new EncryptionMode(true, true);
  }

  /// Decides which members may belong to a pool.
  ///
  /// Threading: called on the gossip loop; must not block.
  @FunctionalInterface
  public interface MemberAdmission {
    MemberAdmission ALL = _ -> Optional.empty();

    /// Returns why the member may not belong to the pool; empty if it may. A state exchange with a
    /// pool that has such a member fails for this reason.
    Optional<String> refusalReason(Node node);

    /// Whether gossip about this member is applied.
    default boolean admits(Node node) {
      return refusalReason(node).isEmpty();
    }

    /// Decides about the state of another member as a whole. The future must complete on the gossip
    /// loop, as those of [StateOffer#answers] do.
    default CompletableFuture<StateOffer.Verdict> review(StateOffer offer) {
      return CompletableFuture.completedFuture(new StateOffer.Merge());
    }

    /// Completes when the members from before a restart may be contacted. With false, they belong
    /// to a pool that this member has moved away from.
    default CompletableFuture<Boolean> mayRejoin() {
      return CompletableFuture.completedFuture(true);
    }

    /// Returns the id that only one living member may have; empty if the member has none.
    default String id(Node node) {
      return "";
    }
  }
}
