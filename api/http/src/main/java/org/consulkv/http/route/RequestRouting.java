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
  public boolean forwards(ApiRequest request) {
    Route.Scope scope = request.scope();
    if (scope == Route.Scope.AGENT) {
      return false;
    }
    String requested = requestedDatacenter(request);
    boolean isRemote = !requested.isEmpty() && !requested.equals(datacenter);
    if (!forwarder.isServer()) {
      return forwardsFromClient(request, scope, isRemote);
    }
    if (isRemote) {
      return forwarder.knows(requested) && forwardsToDatacenter(request, requested);
    }
    if (scope == Route.Scope.SERVER
        && request.api().operations().prefersLeader()
        && !request.route().has(Route.Trait.DESCRIBES_SERVER)) {
      forwarder.preferLeader(request);
      return true;
    }
    return scope == Route.Scope.LEADER && forwardsToLeader(request);
  }

  /// Forwards a request from this server to the leader.
  ///
  /// @return false if this server is the leader
  public boolean forwardsToLeader(ApiRequest request) {
    if (forwarder.leads()) {
      return false;
    }
    forwarder.toLeader(request);
    return true;
  }

  /// Client agents forward to a server, which forwards to other datacenters and to the leader.
  private boolean forwardsFromClient(ApiRequest request, Route.Scope scope, boolean isRemote) {
    if (scope == Route.Scope.DATACENTER && !isRemote) {
      return false;
    }
    forwarder.toServer(request);
    return true;
  }

  private boolean forwardsToDatacenter(ApiRequest request, String requested) {
    forwarder.toDatacenter(request, requested);
    return true;
  }

  /// Forwards a request whose body names another datacenter.
  void forwardTo(ApiRequest request, RemoteDatacenterException remote) {
    forwarder.toDatacenter(request, remote.datacenter);
  }

  /// Whether this is the primary datacenter.
  public boolean isPrimary() {
    return primaryDatacenter.equals(datacenter);
  }

  /// Makes the primary datacenter answer all requests to an endpoint.
  public Route.Endpoint inPrimary(Route.Endpoint endpoint) {
    return isPrimary() ? endpoint : request -> forwardToPrimary(request, primaryDatacenter);
  }

  /// Forwards a request for this datacenter to the primary one, which owns the data.
  public void forwardToPrimary(ApiRequest request, String primary) {
    require(request);
    request.redirectTo(primary);
    forwarder.toDatacenter(request, primary);
  }

  /// Schedules a retry of a request that failed because there is no leader, or forwards a read that
  /// this server cannot serve.
  ///
  /// @return false if it may not be retried, or `rpc_hold_timeout` has passed
  boolean scheduleRetry(ApiRequest request, ApiException error) {
    if (request.scope() == Route.Scope.SERVER && forwarder.isServer()) {
      return (error instanceof UnusableStateException || request.api().operations().prefersLeader())
          && !request.route().has(Route.Trait.DESCRIBES_SERVER)
          && forwardsToLeader(request);
    }
    return request.scope() == Route.Scope.LEADER && forwarder.retry(request);
  }

  /// Whether this agent may be able to answer after it has asked other servers about the token.
  boolean needsTokenRefresh(ApiRequest request, ApiException error) {
    if (error instanceof UnusableStateException) {
      return request.scope() != Route.Scope.SERVER
          || request.route().has(Route.Trait.DESCRIBES_SERVER)
          || request.api().operations().hasValidState();
    }
    return error.kind() == ErrorKind.FORBIDDEN;
  }

  /// Whether the request may be forwarded to another datacenter, which has tokens of its own.
  boolean leavesDatacenter(ApiRequest request) {
    String requested = requestedDatacenter(request);
    return request.scope() != Route.Scope.AGENT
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
  public void require(ApiRequest request) {
    require(requestedDatacenter(request));
  }

  private static String requestedDatacenter(ApiRequest request) {
    if (request.query().isEmpty()) {
      return "";
    }
    String dc = request.query().first("dc");
    return dc.isEmpty() ? request.query().first("datacenter") : dc;
  }
}
