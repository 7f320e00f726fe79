package org.consulkv.server.engine.gateway;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnknownTokenException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.jspecify.annotations.Nullable;

/// Chooses the agent that answers a request: this one, a server, the leader, or another datacenter.
///
/// Threading: immutable, so thread-safe.
final class Routing {
  private final String datacenter;
  private final String primary;

  /// Null on a client agent.
  private final @Nullable ReplicaStatus replica;

  Routing(String datacenter, String primary, @Nullable ReplicaStatus replica) {
    this.datacenter = datacenter;
    this.primary = primary;
    this.replica = replica;
  }

  /// Returns true if this agent answers the request; otherwise it has been forwarded.
  ///
  /// @throws ApiException if it can neither run here nor be forwarded
  boolean route(Request request, Gateway gateway) {
    Envelope envelope = request.envelope;
    Placement placement = request.placement;
    Forward forward = request.forward();
    if (placement == Placement.AGENT || (placement == Placement.DATACENTER && isLocal(envelope))) {
      return true;
    }
    if (forward == null) {
      requireLocal(envelope);
      if (placement == Placement.HEALTHY_SERVER
          && envelope.forward == null
          && replica != null
          && replica.needsOtherServer()) {
        throw replica.refusal();
      }
      return true;
    }
    if (replica == null) {
      forward.toServer();
      return false;
    }
    if (!isLocal(envelope)) {
      if (forward.knows(envelope.datacenter)) {
        forward.toDatacenter(envelope.datacenter);
        return false;
      }
      if (request instanceof Request.Translated) {
        requireLocal(envelope);
      }
      return true; // a malformed request is reported first
    }

    if (request.hasComeBack) {
      return true;
    }
    if (placement == Placement.HEALTHY_SERVER && !envelope.staysHere && replica.prefersLeader()) {
      forward.readFromLeader(false, comeBack(request, gateway));
      return false;
    }
    if (placement == Placement.LEADER && !replica.leads()) {
      if (!usesOtherServer(request, forward, replica, gateway)) {
        forward.toLeader(comeBack(request, gateway));
      }
      return false;
    }
    return true;
  }

  /// A server without a valid state may know no leader only because it is no member yet, and
  /// another one can answer stale reads even without a leader.
  private static boolean usesOtherServer(
      Request request, Forward forward, ReplicaStatus replica, Gateway gateway) {
    return !replica.hasValidState()
        && !replica.contact().knownLeader()
        && forward.toOtherServer(() -> gateway.serve(request));
  }

  /// Replaces a denial by a server that no leader has confirmed since its start. Its state may be
  /// from before the token or its policy, and agents would take the denial for a revocation.
  ///
  /// A missing permission for the agent's own endpoints stands, because no cache depends on it.
  RuntimeException unlessUnconfirmed(Request request, RuntimeException failure) {
    boolean needsState =
        request.placement == Placement.HEALTHY_SERVER || request.placement == Placement.LEADER;
    boolean needsConfirmation =
        failure instanceof UnknownTokenException
            || (PermissionDeniedException.isDenial(failure) && needsState);
    return needsConfirmation && replica != null && replica.isUnconfirmed()
        ? replica.refusal()
        : failure;
  }

  /// As [#route], for operations on data that the primary datacenter owns. Without a [Forward] they
  /// run here, and refuse what this datacenter must not do.
  boolean routeToPrimary(Request.Translated request, Context context) {
    Forward forward = request.forward();
    if (forward == null || primary.isEmpty() || !request.operation.belongsToPrimary(context)) {
      return true;
    }
    forward.toPrimary(primary);
    return false;
  }

  /// Repeats a request that has failed for lack of a leader, or sends a read that this server
  /// cannot answer to the leader. Returns false if neither is possible.
  boolean reroutes(Request request, ApiException error, Gateway gateway) {
    Forward forward = request.forward();
    if (error.kind() != ErrorKind.NO_LEADER || forward == null || replica == null) {
      return false;
    }
    if (request.placement == Placement.LEADER) {
      return forward.retry(comeBack(request, gateway));
    }
    // A query that needs no state may run anywhere, but still fails at the barrier.
    boolean isQuery = request instanceof Request.Translated query && query.operation.isQuery();
    if ((request.placement == Placement.HEALTHY_SERVER || isQuery)
        && (error instanceof UnusableStateException || replica.prefersLeader())
        && !replica.leads()) {
      if (!usesOtherServer(request, forward, replica, gateway)) {
        forward.readFromLeader(true, comeBack(request, gateway));
      }
      return true;
    }
    return false;
  }

  /// Whether this sick server may be able to answer after it has asked others about the token.
  boolean asksOthersAboutToken(Request request, ApiException error) {
    return error instanceof UnusableStateException
        && replica != null
        && (request.placement != Placement.HEALTHY_SERVER || replica.hasValidState());
  }

  private static Runnable comeBack(Request request, Gateway gateway) {
    return () -> {
      request.hasComeBack = true;
      request.envelope.staysHere = true;
      gateway.serve(request);
    };
  }

  boolean leavesDatacenter(String named, Forward forward) {
    return !named.isEmpty()
        && !named.equals(datacenter)
        && (replica == null || forward.knows(named));
  }

  void requireLocal(Envelope envelope) {
    if (!isLocal(envelope)) {
      throw new ApiException(ErrorKind.REFUSED, "No path to datacenter");
    }
  }

  private boolean isLocal(Envelope envelope) {
    return envelope.datacenter.isEmpty() || envelope.datacenter.equals(datacenter);
  }
}
