package org.consulkv.base.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// The address from which an agent calls the server port of other agents. As in Consul, that is
/// `bind_addr`, which firewalls and `limits.rpc_max_conns_per_client` rely on.
public record SourceAddress(InetAddress bind) {
  /// Lets the system choose.
  public static final SourceAddress ANY = of("0.0.0.0");

  /// @param bind an IP address
  public static SourceAddress of(String bind) {
    return new SourceAddress(InetAddress.ofLiteral(bind));
  }

  /// Returns the address to bind before connecting. It is null, so that the system chooses, if
  /// `bind` is unspecified or cannot reach the destination: one of another family, or another
  /// machine from loopback.
  public @Nullable InetSocketAddress toward(InetSocketAddress destination) {
    InetAddress to = destination.getAddress();
    boolean applies =
        to != null
            && !bind.isAnyLocalAddress()
            && bind.getAddress().length == to.getAddress().length
            && (to.isLoopbackAddress() || !bind.isLoopbackAddress());
    return applies ? new InetSocketAddress(bind, 0) : null;
  }
}
