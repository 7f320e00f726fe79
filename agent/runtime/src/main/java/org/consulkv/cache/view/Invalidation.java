package org.consulkv.cache.view;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;

/// Finds the cached views that a reply of a server proves to be outdated. Some events make a view
/// wrong, not just old, and it must then not be served even in an outage. Servers keep no record of
/// what agents cache, so they cannot notify them. Instead, every reply to an operation of this
/// agent passes through here, also those of anti-entropy, so an agent learns of these causes even
/// if none of its views is followed:
///
/// | cause | sign in the [Provenance] | views |
/// | --- | --- | --- |
/// | a new or recovered cluster | another cluster | all |
/// | a restore | a later restore | all |
/// | the repair of a diverged server | a later repair | those up to its index |
/// | `kv purge` | a later purge | those of keys before its index |
/// | a changed or deleted token | other permissions, or none | the token's, from no later state |
///
/// The state is the latest cluster of each datacenter with its restore, repair and purge indexes,
/// and the latest permissions of recently used tokens. A reply that shows something new updates
/// that state and yields a [Test], which [Views] applies to every view.
///
/// Invariants:
///
/// - Within one cluster, the three indexes never decrease, so a lagging server cannot reset them.
///   Only [#forget] does, after a leader has confirmed an earlier state.
/// - Another cluster replaces the known one only if its server knows a leader. A server that a
///   recovery has left behind therefore cannot empty the cache.
/// - A reply from a server without state changes nothing, and is never cached.
/// - A reply counts only for its own datacenter, except that a token that was deleted in the local
///   one loses its views of all.
///
/// A delayed reply must not bring back what was invalidated. The state is updated before the views
/// are tested, and [Subscription] checks [#isObsolete] and stores a reply under the lock that the
/// test also takes. So the reply is either stored first and then tested, or rejected. This does not
/// cover repairs, whose index belongs to one server, or a token whose entry was evicted.
///
/// Threading: thread-safe. Two replies may report the same cause.
final class Invalidation {
  private static final int MAX_TOKENS = 4096;

  /// The latest cluster of each datacenter, with the greatest indexes that it has reported.
  private final Map<String, Provenance> states = new ConcurrentHashMap<>();

  /// For a datacenter and token, the first reply with its present permissions; those are 0 if the
  /// token does not exist. Without an entry, the next reply only causes a needless search.
  private final BoundedCache<List<?>, Provenance> tokens =
      new BoundedCache<>(() -> Long.MAX_VALUE, MAX_TOKENS);

  /// Decides whether a view is outdated, given the provenance with which a server sent it.
  interface Test {
    boolean isOutdated(Views.Key view, Provenance sent);
  }

  /// Returns empty if the reply shows nothing new about the state.
  Optional<Test> ofState(String datacenter, Provenance reply) {
    Provenance before = state(datacenter);
    if (!advances(before, reply)) {
      return Optional.empty();
    }
    boolean isRepaired =
        reply.repairIndex() > before.repairIndex() || reply.cluster() != before.cluster();
    states.merge(datacenter, reply, (old, _) -> advances(old, reply) ? merged(old, reply) : old);
    return Optional.of(olderThan(datacenter, reply, isRepaired));
  }

  /// Returns the test for a view that was loaded from disk, against the known state of its
  /// datacenter; empty before the first reply from there.
  Optional<Test> ofKnownState(String datacenter) {
    return Optional.ofNullable(states.get(datacenter))
        .map(known -> olderThan(datacenter, known, true));
  }

  private static Test olderThan(String datacenter, Provenance state, boolean isRepaired) {
    return (view, sent) ->
        view.datacenter().equals(datacenter)
            && (sent.cluster() != state.cluster()
                || sent.restoreIndex() < state.restoreIndex()
                || (isRepaired && sent.stateIndex() <= state.repairIndex())
                || (view.subject().keys().isPresent() && sent.stateIndex() < state.purgeIndex()));
  }

  /// Whether the reply shows another cluster, or a later restore, repair or purge. A server of
  /// another cluster must have a leader, or it could be one that a recovery has left behind.
  private static boolean advances(Provenance known, Provenance reply) {
    return reply.cluster() != known.cluster()
        ? reply.cluster() != 0 && (known.cluster() == 0 || reply.contact().knownLeader())
        : reply.restoreIndex() > known.restoreIndex()
            || reply.repairIndex() > known.repairIndex()
            || reply.purgeIndex() > known.purgeIndex();
  }

  private static Provenance merged(Provenance known, Provenance reply) {
    return known.cluster() != reply.cluster()
        ? reply
        : new Provenance(
            reply.cluster(),
            Math.max(known.restoreIndex(), reply.restoreIndex()),
            0,
            Math.max(known.repairIndex(), reply.repairIndex()),
            Math.max(known.purgeIndex(), reply.purgeIndex()),
            0,
            0,
            reply.contact(),
            0);
  }

  /// Returns empty if the reply shows nothing new about its token. A token that this datacenter
  /// does not know also loses its views of the others, which may be out of reach.
  synchronized Optional<Test> ofToken(
      String datacenter, Bytes tokenHash, Provenance reply, boolean isRevoked) {
    List<?> token = List.of(datacenter, tokenHash);
    Provenance known = tokens.get(token);
    if (reply.cluster() == 0
        || precedes(reply, known)
        || (!isRevoked && known != null && known.permissions() == reply.permissions())) {
      return Optional.empty();
    }
    var _ = tokens.put(token, reply, 0);
    return Optional.of((view, sent) ->
        view.tokenHash().equals(tokenHash)
            && (view.datacenter().equals(datacenter)
                ? sent.cluster() == reply.cluster()
                    && sent.stateIndex() <= reply.stateIndex()
                    && (isRevoked || sent.permissions() != reply.permissions())
                : isRevoked && datacenter.isEmpty()));
  }

  /// Whether a reply is from before the known change of its token.
  private static boolean precedes(Provenance reply, @Nullable Provenance change) {
    return change != null
        && reply.cluster() == change.cluster()
        && reply.stateIndex() < change.stateIndex()
        && reply.permissions() != change.permissions();
  }

  /// Drops what is known of a datacenter that has returned to an earlier state. The entries of the
  /// other datacenters' tokens go too, which only causes a search.
  synchronized void forget(String datacenter) {
    states.remove(datacenter);
    tokens.clear();
  }

  /// The latest facts about a datacenter's state; [Provenance#NONE] before its first reply.
  Provenance state(String datacenter) {
    return states.getOrDefault(datacenter, Provenance.NONE);
  }

  /// Whether an observed reply must not be cached: it proves no timeline, or it is from before an
  /// invalidation. A server that is behind, or a reply that was delayed, would undo that.
  boolean isObsolete(Views.Key view, Provenance reply) {
    return reply.cluster() == 0
        || olderThan(view.datacenter(), state(view.datacenter()), false).isOutdated(view, reply)
        || precedes(reply, tokens.peek(List.of(view.datacenter(), view.tokenHash())));
  }
}
