package org.consulkv.server.engine.gateway;

import static org.consulkv.server.engine.gateway.History.Event.PARKED;

import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.gateway.Redirect.Motive;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.jspecify.annotations.Nullable;

/// Chooses the agent that answers a request. It only decides: the front end sends the request.
///
/// @param primary the primary datacenter; empty if it is this one
/// @param replica null on a client agent
record Routing(String datacenter, String primary, @Nullable ReplicaStatus replica) {
  /// Returns where a pass must run instead; null for here. A request for an unknown datacenter
  /// stays here if it could be forwarded, so that a malformed request is reported first; see
  /// [#requireLocal].
  ///
  /// @throws ApiException if it can neither run here nor be forwarded
  @Nullable Redirect choose(Envelope envelope, Placement placement, History history) {
    if (placement == Placement.AGENT
        || (envelope.isInquiry() && replica != null)
        || (placement == Placement.DATACENTER && isLocal(envelope))) {
      return null;
    }
    Envelope.Target target = envelope.target();
    if (target.forwardsTo() == null || history.has(PARKED)) {
      requireLocal(envelope);
      if (!envelope.isForwardable()
          && placement == Placement.HEALTHY_SERVER
          && replica != null
          && (replica.needsOtherServer() || wouldGoBack(envelope, replica))) {
        throw replica.refusal();
      }
      return null;
    }
    if (replica == null) {
      return Redirect.TO_SERVER;
    }
    if (!isLocal(envelope)) {
      return target.forwardsTo().test(target.datacenter())
          ? Redirect.to(new Destination.Datacenter(target.datacenter()))
          : null;
    }
    if (placement == Placement.HEALTHY_SERVER && !target.readsHere()) {
      if (replica.prefersLeader()) {
        return toLeader(replica, Motive.PREFERRED, null);
      }
      if (wouldGoBack(envelope, replica)) {
        return new Redirect(Destination.ANY_SERVER, Motive.PREFERRED, Optional.empty());
      }
    }
    if (placement != Placement.LEADER || replica.leads()) {
      return null;
    }
    return isIsolated(replica) ? toLeader(replica, Motive.REQUIRED, null) : Redirect.TO_LEADER;
  }

  /// Whether a client of this server would get an older answer than it may have got before.
  private static boolean wouldGoBack(Envelope envelope, ReplicaStatus replica) {
    return envelope.sender().seenIndex() < 0
        && replica.hasValidState()
        && replica.isStuckBehindItsAnswers();
  }

  /// Returns where a request goes that has failed without effect; null if the failure stands. Only
  /// the lack of a leader or of a usable state is a reason to send it on. The agent of an inquiry
  /// decides by itself whom to ask next.
  @Nullable Redirect afterFailure(Pass failed, RuntimeException failure) {
    Admission request = failed.admission();
    boolean lacksLeader =
        failure instanceof ApiException error && error.kind() == ErrorKind.NO_LEADER;
    if (!lacksLeader
        || replica == null
        || !mayForward(failed.envelope(), failed.history())
        || failed.envelope().isInquiry()) {
      return null;
    }
    if (request.placement() == Placement.LEADER) {
      return toLeader(replica, Motive.FAILED, null);
    }
    // A query that needs no state may run anywhere, but still fails at the barrier.
    boolean isRead =
        request.placement() == Placement.HEALTHY_SERVER
            || (request instanceof Request query && query.operation().isQuery());
    boolean isUnusable = failure instanceof UnusableStateException || replica.prefersLeader();
    if (!isRead || !isUnusable || (replica.leads() && !replica.hasValidState())) {
      return null;
    }
    return toLeader(replica, Motive.FAILED, replica.hasValidState() ? null : replica.refusal());
  }

  /// An isolated server asks any other one instead of the leader.
  private static Redirect toLeader(
      ReplicaStatus replica, Motive motive, @Nullable ApiException otherwise) {
    if (!isIsolated(replica)) {
      return new Redirect(Destination.LEADER, motive, Optional.ofNullable(otherwise));
    }
    boolean isRead = motive == Motive.PREFERRED || otherwise != null;
    return new Redirect(
        Destination.ANY_SERVER,
        motive == Motive.FAILED ? motive : Motive.REQUIRED,
        Optional.of(
            isRead
                ? replica.refusal()
                : new ApiException(ErrorKind.NO_LEADER, LogErrors.NO_LEADER)));
  }

  /// Whether the primary datacenter must run an operation. One that cannot be forwarded runs here,
  /// and refuses what this datacenter must not do.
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

  /// A server without a valid state may know no leader only because it is no member yet, and
  /// another one can answer stale reads even without a leader.
  private static boolean isIsolated(ReplicaStatus replica) {
    return !replica.hasValidState() && !replica.contact().knownLeader();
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

  boolean leavesDatacenter(String named, Predicate<String> isKnown) {
    return !named.isEmpty()
        && !named.equals(datacenter)
        && (replica == null || isKnown.test(named));
  }

  void requireLocal(Envelope envelope) {
    if (!isLocal(envelope)) {
      throw new ApiException(ErrorKind.REFUSED, ErrorKind.NO_SERVER, "No path to datacenter");
    }
  }

  private static boolean mayForward(Envelope envelope, History history) {
    return envelope.isForwardable() && !history.has(PARKED);
  }

  private boolean isLocal(Envelope envelope) {
    String named = envelope.target().datacenter();
    return named.isEmpty() || named.equals(datacenter);
  }
}
