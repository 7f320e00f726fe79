package org.consulkv.server.discovery.conflict;

import org.consulkv.base.text.Quoting;
import org.consulkv.net.AddressFormat;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckFailure;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.radix.WatchSet;

/// The errors for a process that is not the [InstanceHolder], for local and agentless instances.
public final class InstanceHolders {
  private InstanceHolders() {}

  /// @throws ApiException unless the registrant may change the instance. One that is later than the
  ///   holder gets the kind `NOT_FOUND`, so that it registers again
  public static void require(InstanceHolder holder, long registrant, String serviceId) {
    if (holder.supersedes(registrant)) {
      throw replaced(serviceId);
    }
    if (!holder.admits(registrant)) {
      throw new ApiException(
          ErrorKind.NOT_FOUND,
          "an earlier process has the service ID " + Quoting.go(serviceId) + "; register again");
    }
  }

  /// Refuses a change of an agentless instance by another process or host than its own.
  public static void requireAgentless(
      StateView state, String serviceId, long registrant, Claim.Host sender) {
    if (!isHolder(state, serviceId, registrant)
        && Claim.of(state, serviceId).rivalryOf(sender) != Claim.Rivalry.NONE) {
      throw ofAnotherHost(serviceId);
    }
  }

  /// As [#requireAgentless], for a heartbeat that is not critical. That is refused only on certain
  /// evidence, because a mistake would take a living instance out of discovery.
  ///
  /// A restore brings back the address that an instance had in the snapshot. If it has moved since,
  /// it sends only heartbeats, and is no known rival. So until a restored check is registered
  /// again, it takes no heartbeats from other machines.
  ///
  /// @param isProxied whether a load balancer has named the sender's address
  /// @throws ApiException of the kind `NOT_FOUND` if the sender should register the ID now
  public static void requireToKeepAlive(
      StateView state,
      AgentlessCheck check,
      long registrant,
      Claim.Host sender,
      boolean isProxied) {
    String serviceId = check.definition().serviceId();
    if (isHolder(state, serviceId, registrant)) {
      return;
    }

    Claim claim = Claim.of(state, serviceId);
    Claim.Rivalry rivalry = claim.rivalryOf(sender);
    if (rivalry == Claim.Rivalry.CERTAIN || (isProxied && rivalry == Claim.Rivalry.LIKELY)) {
      throw hasFailed(state, serviceId)
          ? new ApiException(
              ErrorKind.NOT_FOUND, otherHost(serviceId) + ", and has failed; register again")
          : ofAnotherHost(serviceId);
    }
    if (check.registeredIndex() < state.restoreIndex()
        && claim.isFromElsewhere(sender, isProxied)
        && !isAt(state, serviceId, sender.source())) {
      throw new ApiException(
          ErrorKind.NOT_FOUND, otherHost(serviceId) + " in the restored snapshot; register again");
    }
  }

  /// @throws ApiException if the request names a process that may not change the instance
  private static boolean isHolder(StateView state, String serviceId, long registrant) {
    if (registrant == 0) {
      return false;
    }
    InstanceHolder holder = AgentlessCheck.holderOf(state, serviceId);
    require(holder, registrant, serviceId);
    return holder.is(registrant);
  }

  private static boolean isAt(StateView state, String serviceId, String address) {
    return state
        .first(CatalogTables.SERVICE_ID, AgentlessNode.scoped(serviceId), WatchSet.NONE)
        .filter(instance -> AddressFormat.isSameIp(instance.address(), address))
        .isPresent();
  }

  private static String otherHost(String serviceId) {
    return "another host has the service ID " + Quoting.go(serviceId);
  }

  private static ApiException ofAnotherHost(String serviceId) {
    return new ApiException(
        ErrorKind.CONFLICT,
        otherHost(serviceId)
            + ", so nothing was changed; give each instance an ID of its own. To remove that host's"
            + " instance, use /v1/catalog/deregister");
  }

  private static boolean hasFailed(StateView state, String serviceId) {
    return AgentlessCheck.ofInstance(state, serviceId)
        .flatMap(check -> check.row(state).stream())
        .anyMatch(check -> CheckFailure.of(state, check).isPresent());
  }

  /// Returns the sender of a request about an agentless instance that exists.
  ///
  /// @param source the IP address from which it came; empty if that is unknown
  public static Claim.Host sender(Context context, String source) {
    return source.isEmpty()
        ? Claim.Host.UNKNOWN
        : new Claim.Host(source, context.caller().accessor(), false);
  }

  /// The error for a registration that would replace a passing instance of another host.
  public static ApiException taken(String serviceId, String address) {
    return new ApiException(
        ErrorKind.CONFLICT,
        "the service ID "
            + Quoting.go(serviceId)
            + " belongs to a passing instance at "
            + Quoting.go(address)
            + "; give each instance an ID of its own. To replace that one, use \"consul services"
            + " register -takeover\", or the header \"X-Consul-Registrant: MICROSECONDS;"
            + " takeover\"");
  }

  public static ApiException replaced(String serviceId) {
    return new ApiException(
        ErrorKind.CONFLICT,
        "a later process has registered the service ID "
            + Quoting.go(serviceId)
            + "; if both are to be listed, give each an ID of its own");
  }
}
