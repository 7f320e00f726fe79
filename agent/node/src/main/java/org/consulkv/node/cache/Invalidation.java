package org.consulkv.node.cache;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;

/// Finds the views that a reply of a server proves to be outdated. Every reply to an operation of
/// this agent passes through here, also those of anti-entropy, so an agent learns of these causes
/// even if none of its views is followed:
///
/// | cause | sign in the [Provenance] | views |
/// | --- | --- | --- |
/// | a new or recovered cluster | another cluster | all |
/// | a restore | a later restore | all |
/// | the repair of a diverged server | a later repair | those up to its index |
/// | `kv purge` | a later purge | those of keys before its index |
/// | a changed or deleted token | other permissions, or none | the token's, from no later state |
///
/// A reply counts only for its own datacenter. One from a server without state changes nothing.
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

  /// Tests a view, which a server has sent with this provenance.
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

  /// The test for a view from the disk, against all that earlier replies have shown.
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

  /// A server of another cluster must have a leader, or it could be one that a recovery has left
  /// behind.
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
            reply.contact());
  }

  /// Returns empty if the reply shows nothing new about its token. A token that this datacenter
  /// does not know also loses its views of the others, which may be out of reach.
  Optional<Test> ofToken(String datacenter, Bytes tokenHash, Provenance reply, boolean isRevoked) {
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
