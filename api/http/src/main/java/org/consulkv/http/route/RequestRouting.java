package org.consulkv.http.route;

import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.UnusableStateException;

/// Decides where a request is answered: on this agent, by the leader, by any server, or in another
/// datacenter.
///
/// Threading: immutable, so thread-safe.
public final class RequestRouting {
  private final String datacenter;
  private final String primaryDatacenter;
  private final Forwarder forwarder;

  public RequestRouting(String datacenter, String primaryDatacenter, Forwarder forwarder) {
    this.datacenter = datacenter;
    this.primaryDatacenter = primaryDatacenter;
    this.forwarder = forwarder;
  }

  /// Thrown by an endpoint whose request body names another datacenter.
  static final class RemoteDatacenterException extends RuntimeException {
    final String datacenter;

    RemoteDatacenterException(String datacenter) {
      super(datacenter, null, false, false);
      this.datacenter = datacenter;
    }
  }

  /// Forwards the request if another agent has to answer it.
  ///
  /// @return false if this agent answers it
  public boolean forwards(ApiCall call) {
    Route.Scope scope = call.scope();
    if (scope == Route.Scope.AGENT) {
      return false;
    }
    String requested = requestedDatacenter(call);
    boolean isRemote = !requested.isEmpty() && !requested.equals(datacenter);
    if (!forwarder.isServer()) {
      return forwardsFromClient(call, scope, isRemote);
    }
    if (isRemote) {
      return forwarder.knows(requested) && forwardsToDatacenter(call, requested);
    }
    if (scope == Route.Scope.SERVER
        && call.api().operations().prefersLeader()
        && !call.route().has(Route.Trait.DESCRIBES_SERVER)) {
      forwarder.preferLeader(call);
      return true;
    }
    return scope == Route.Scope.LEADER && forwardsToLeader(call);
  }

  /// Forwards a request from this server to the leader.
  ///
  /// @return false if this server is the leader
  public boolean forwardsToLeader(ApiCall call) {
    if (forwarder.leads()) {
      return false;
    }
    forwarder.toLeader(call);
    return true;
  }

  /// Client agents forward to a server, which forwards to other datacenters and to the leader.
  private boolean forwardsFromClient(ApiCall call, Route.Scope scope, boolean isRemote) {
    if (scope == Route.Scope.DATACENTER && !isRemote) {
      return false;
    }
    forwarder.toServer(call);
    return true;
  }

  private boolean forwardsToDatacenter(ApiCall call, String requested) {
    forwarder.toDatacenter(call, requested);
    return true;
  }

  /// Forwards a request whose body names another datacenter.
  void forwardTo(ApiCall call, RemoteDatacenterException remote) {
    forwarder.toDatacenter(call, remote.datacenter);
  }

  /// Whether this is the primary datacenter.
  public boolean isPrimary() {
    return primaryDatacenter.equals(datacenter);
  }

  /// Makes the primary datacenter answer all requests to an endpoint.
  public Route.Endpoint inPrimary(Route.Endpoint endpoint) {
    return isPrimary() ? endpoint : call -> forwardToPrimary(call, primaryDatacenter);
  }

  /// Forwards a request for this datacenter to the primary one, which owns the data.
  public void forwardToPrimary(ApiCall call, String primary) {
    require(call);
    call.redirectTo(primary);
    forwarder.toDatacenter(call, primary);
  }

  /// Schedules a retry of a request that failed because there is no leader, or forwards a read that
  /// this server cannot serve.
  ///
  /// @return false if it may not be retried, or `rpc_hold_timeout` has passed
  boolean scheduleRetry(ApiCall call, ApiException error) {
    if (call.scope() == Route.Scope.SERVER && forwarder.isServer()) {
      return (error instanceof UnusableStateException || call.api().operations().prefersLeader())
          && !call.route().has(Route.Trait.DESCRIBES_SERVER)
          && forwardsToLeader(call);
    }
    return call.scope() == Route.Scope.LEADER && forwarder.retry(call);
  }

  /// Whether this agent may be able to answer after it has asked other servers about the token.
  boolean needsTokenRefresh(ApiCall call, ApiException error) {
    if (error instanceof UnusableStateException) {
      return call.scope() != Route.Scope.SERVER
          || call.route().has(Route.Trait.DESCRIBES_SERVER)
          || call.api().operations().hasValidState();
    }
    return error.kind() == ErrorKind.FORBIDDEN;
  }

  /// Whether the request may be forwarded to another datacenter, which has tokens of its own.
  boolean leavesDatacenter(ApiCall call) {
    String requested = requestedDatacenter(call);
    return call.scope() != Route.Scope.AGENT
        && !requested.isEmpty()
        && !requested.equals(datacenter)
        && (!forwarder.isServer() || forwarder.knows(requested));
  }

  /// Whether this agent is the leader.
  public boolean leads() {
    return forwarder.leads();
  }

  /// Checks that a request is for this datacenter.
  ///
  /// @param requested the datacenter that the request names, or an empty string
  /// @throws ApiException if the datacenter is unknown
  public void require(String requested) {
    if (!requested.isEmpty() && !requested.equals(datacenter)) {
      if (forwarder.knows(requested)) {
        throw new RemoteDatacenterException(requested);
      }
      throw new ApiException(ErrorKind.REFUSED, "No path to datacenter");
    }
  }

  /// Checks the datacenter in the request's parameters.
  public void require(ApiCall call) {
    require(requestedDatacenter(call));
  }

  private static String requestedDatacenter(ApiCall call) {
    if (call.query().isEmpty()) {
      return "";
    }
    String dc = call.query().first("dc");
    return dc.isEmpty() ? call.query().first("datacenter") : dc;
  }
}
