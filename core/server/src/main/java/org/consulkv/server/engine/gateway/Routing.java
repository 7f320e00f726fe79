package org.consulkv.server.engine.gateway;

import static org.consulkv.server.engine.gateway.History.Event.PARKED;
import static org.consulkv.server.engine.gateway.History.Event.READ_HERE;
import static org.consulkv.server.engine.gateway.History.Event.RETURNED;

import java.util.Optional;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.jspecify.annotations.Nullable;

/// Chooses the agent that answers a request. It only decides: the [Gateway] sends the request.
///
/// @param primary the primary datacenter; empty if it is this one
/// @param replica null on a client agent
record Routing(String datacenter, String primary, @Nullable ReplicaStatus replica) {
  /// Each destination except `HERE` is a method of [Forward].
  enum Destination {
    HERE,

    /// Any server, for a request on a client agent.
    SERVER,

    /// The datacenter that the request names.
    DATACENTER,

    PRIMARY,
    LEADER,

    /// The leader if it answers at the first attempt; otherwise this degraded server.
    LEADER_IF_REACHABLE,

    /// Any server that answers at the first attempt; otherwise this one, which is behind.
    SERVER_IF_REACHABLE,
    /// The leader, for a read that this server has failed to answer.
    LEADER_FOR_READ,

    /// The leader that there is after a pause.
    NEXT_LEADER
  }

  /// Chooses where an attempt runs. A request for an unknown datacenter stays here if it could be
  /// forwarded, so that a malformed request is reported first; see [#requireLocal].
  ///
  /// @throws ApiException if it can neither run here nor be forwarded
  Destination choose(Envelope envelope, Placement placement, History history) {
    Forward forward = envelope.forward;
    if (placement == Placement.AGENT
        || envelope.isReplay()
        || (placement == Placement.DATACENTER && isLocal(envelope))) {
      return Destination.HERE;
    }
    if (forward == null || history.has(PARKED)) {
      requireLocal(envelope);
      if (forward == null
          && placement == Placement.HEALTHY_SERVER
          && replica != null
          && (replica.needsOtherServer() || wouldGoBack(envelope, replica))) {
        throw replica.refusal();
      }
      return Destination.HERE;
    }
    if (replica == null) {
      return Destination.SERVER;
    }
    if (!isLocal(envelope)) {
      return forward.knows(envelope.datacenter) ? Destination.DATACENTER : Destination.HERE;
    }
    if (placement == Placement.HEALTHY_SERVER && !history.has(READ_HERE)) {
      if (replica.prefersLeader()) {
        return Destination.LEADER_IF_REACHABLE;
      }
      if (wouldGoBack(envelope, replica)) {
        return Destination.SERVER_IF_REACHABLE;
      }
    }
    return placement == Placement.LEADER && !history.has(RETURNED) && !replica.leads()
        ? Destination.LEADER
        : Destination.HERE;
  }

  /// Whether a client of this server would get an older answer than it may have got before.
  private static boolean wouldGoBack(Envelope envelope, ReplicaStatus replica) {
    return envelope.seenIndex < 0 && replica.hasValidState() && replica.isStuckBehindItsAnswers();
  }

  /// Chooses where a request goes that has failed without effect. Only the lack of a leader or of a
  /// usable state is a reason to send it on; otherwise the result is `HERE`, and the failure
  /// stands.
  Destination afterFailure(Attempt failed, RuntimeException failure) {
    Admission request = failed.admission();
    boolean lacksLeader =
        failure instanceof ApiException error && error.kind() == ErrorKind.NO_LEADER;
    if (!lacksLeader || !mayForward(failed.envelope(), failed.history()) || replica == null) {
      return Destination.HERE;
    }
    if (request.placement() == Placement.LEADER) {
      return Destination.NEXT_LEADER;
    }
    // A query that needs no state may run anywhere, but still fails at the barrier.
    boolean isRead =
        request.placement() == Placement.HEALTHY_SERVER
            || (request instanceof Request query && query.operation().isQuery());
    boolean isUnusable = failure instanceof UnusableStateException || replica.prefersLeader();
    if (!isRead || !isUnusable) {
      return Destination.HERE;
    }
    if (!replica.leads()) {
      return Destination.LEADER_FOR_READ;
    }
    // It has become the leader since it refused the read.
    return replica.hasValidState() ? Destination.NEXT_LEADER : Destination.HERE;
  }

  /// Whether the primary datacenter must run an operation. Without a [Forward] it runs here, and
  /// refuses what this datacenter must not do.
  boolean needsPrimary(Request request, Context context, History history) {
    return mayForward(request.envelope, history)
        && !primary.isEmpty()
        && (request.operation().belongsToPrimary(context) || lacksAcls(request, context));
  }

  private static boolean lacksAcls(Request request, Context context) {
    return request.operation().replicatedData(context).equals(Optional.of(Replication.Data.ACL))
        && !context
            .capability(Replication.class)
            .isComplete(Replication.Data.ACL, context.snapshot());
  }

  /// Refuses an operation whose data this secondary datacenter does not have yet. It looks at the
  /// latest state, because that of the context may be from before the barrier.
  void requireReplicated(Operation operation, Context context) {
    if (!primary.isEmpty()) {
      operation
          .replicatedData(context)
          .ifPresent(data ->
              context
                  .capability(Replication.class)
                  .requireComplete(data, context.reads().snapshot()));
    }
  }

  /// Whether any other server should be asked instead of the leader. A server without a valid state
  /// may know no leader only because it is no member yet, and another one can answer stale reads
  /// even without a leader.
  boolean isIsolated() {
    return replica != null && !replica.hasValidState() && !replica.contact().knownLeader();
  }

  /// Replaces a denial by a server that no leader has confirmed since its start. Its state may be
  /// from before the token or its policy, and agents would take the denial for a revocation.
  ///
  /// A missing permission for the agent's own endpoints stands, because no cache depends on it.
  RuntimeException unlessUnconfirmed(Placement placement, RuntimeException failure) {
    boolean needsState = placement == Placement.HEALTHY_SERVER || placement == Placement.LEADER;
    boolean needsConfirmation =
        failure instanceof UnknownTokenException
            || (PermissionDeniedException.isDenial(failure) && needsState);
    return needsConfirmation && replica != null && replica.isUnconfirmed()
        ? replica.refusal()
        : failure;
  }

  /// Whether this degraded server may be able to answer after it has asked others about the token.
  boolean lacksOnlyToken(Placement placement, RuntimeException failure) {
    return failure instanceof UnusableStateException
        && replica != null
        && (placement != Placement.HEALTHY_SERVER || replica.hasValidState());
  }

  boolean leavesDatacenter(String named, Forward forward) {
    return !named.isEmpty()
        && !named.equals(datacenter)
        && (replica == null || forward.knows(named));
  }

  void requireLocal(Envelope envelope) {
    if (!isLocal(envelope)) {
      throw new ApiException(ErrorKind.REFUSED, ErrorKind.NO_SERVER, "No path to datacenter");
    }
  }

  private static boolean mayForward(Envelope envelope, History history) {
    return envelope.forward != null && !history.has(PARKED);
  }

  private boolean isLocal(Envelope envelope) {
    return envelope.datacenter.isEmpty() || envelope.datacenter.equals(datacenter);
  }
}
