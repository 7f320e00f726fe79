package org.consulkv.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.URLDecoder;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.consulkv.base.text.FoldedName;
import org.consulkv.net.AddressFormat;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Refuses a request that is meant for one agent if this may be another one. Behind a load balancer
/// each connection may reach another agent, so only the agent that acts can decide that.
///
/// | `X-Consul-Agent` | the request is for |
/// | --- | --- |
/// | missing | any agent, as in Consul |
/// | `node=NAME` | the agent with this percent-encoded name |
/// | `direct` | the agent that has the address which the client has [called][DeclaredConnection] |
/// | `unix` | the agent that listens on the client's Unix socket |
///
/// A forwarded port looks like a load balancer. So the two usual ones also count as direct: any way
/// to the only agent of a cluster, as in a container for development, and NAT to a client agent, as
/// with a `hostPort` of Kubernetes. Neither applies with `agentless.enabled`, which is the setting
/// for agents behind a balancer.
///
/// @param advertised the IP addresses at which others are told to reach this agent
/// @param isAlone whether the cluster has no other agent
/// @param isOfInterface whether an address of this machine is [its own][#isOnNetworkInterface]
public record IntendedAgent(
    String nodeName,
    List<String> advertised,
    boolean isServer,
    boolean expectsBalancer,
    BooleanSupplier isAlone,
    Predicate<InetAddress> isOfInterface) {
  private static final String HEADER = "X-Consul-Agent";
  private static final String NAMED = "node=";

  /// @throws ApiException if the request names another agent
  public void requireName(ApiRequest request) {
    String intended = request.header(HEADER);
    if (intended.startsWith(NAMED) && !isOwn(intended.substring(NAMED.length()))) {
      // After status 421 the client connects again, until some agent acts.
      throw misdirected("the request names another agent");
    }
  }

  private boolean isOwn(String encoded) {
    try {
      return FoldedName.same(URLDecoder.decode(encoded, UTF_8), nodeName);
    } catch (IllegalArgumentException _) {
      throw ApiRequest.badRequest("The name in " + HEADER + " must be percent-encoded");
    }
  }

  /// @throws ApiException if the request is for the agent at an address that others may share
  public void requireAddress(ApiRequest request) {
    String intended = request.header(HEADER);
    if (intended.isEmpty() || intended.startsWith(NAMED)) {
      return;
    }
    SocketAddress accepted = request.exchange().accepted();
    boolean isSameSocket = intended.equals("unix") && !(accepted instanceof InetSocketAddress);
    if (!isSameSocket && !isDirect(DeclaredConnection.of(request), otherEnd(request), accepted)) {
      throw misdirected(
          "this address belongs to a load balancer or a proxy, so it may lead to any agent");
    }
  }

  /// A balancer that names the client is still between the two, and is no NAT.
  private static SocketAddress otherEnd(ApiRequest request) {
    InetAddress balancer = request.exchange().balancer();
    return balancer == null ? request.exchange().client() : new InetSocketAddress(balancer, 0);
  }

  boolean isDirect(
      DeclaredConnection declared, SocketAddress client, @Nullable SocketAddress accepted) {
    if (isAdvertised(declared.to(), accepted)
        || (accepted instanceof InetSocketAddress own
            && declared.endsAt(own)
            && (own.getAddress().isLoopbackAddress() || isOfInterface.test(own.getAddress())))) {
      return true;
    }
    boolean isNat = declared.to() != null && client.equals(declared.from());
    return !expectsBalancer && ((isNat && !isServer) || isAlone.getAsBoolean());
  }

  /// A passthrough balancer does not change packets: all its backends accept its address, by a
  /// local route or on the loopback interface.
  public static boolean isOnNetworkInterface(InetAddress address) {
    try {
      NetworkInterface found = NetworkInterface.getByInetAddress(address);
      return found != null && !found.isLoopback();
    } catch (SocketException e) {
      throw new UncheckedIOException("failed to read the network interfaces", e);
    }
  }

  /// Many agents advertise the loopback address, so that names none of them.
  private boolean isAdvertised(@Nullable InetSocketAddress to, @Nullable SocketAddress accepted) {
    return to != null
        && !to.getAddress().isLoopbackAddress()
        && accepted instanceof InetSocketAddress own
        && to.getPort() == own.getPort()
        && advertised.contains(AddressFormat.ip(to.getAddress()));
  }

  private static ApiException misdirected(String reason) {
    return new ApiException(ErrorKind.MISDIRECTED, "nothing was done: " + reason);
  }
}
