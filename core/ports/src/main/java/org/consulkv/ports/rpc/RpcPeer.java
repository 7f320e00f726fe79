package org.consulkv.ports.rpc;

/// The other end of a connection, as far as this server has verified it.
///
/// @param address `host:port`; empty for this agent itself
/// @param certificate the subject of its trusted certificate; empty if none was verified
/// @param serial the serial number of that certificate, in hexadecimal
/// @param server whether it has the role [CallerRole#SERVER]
/// @param node the node that its certificate names; empty if it names none
public record RpcPeer(
    String address, String certificate, String serial, boolean server, String node) {
  public static final RpcPeer SELF = new RpcPeer("", "", "", true, "");

  private static final ScopedValue<RpcPeer> CURRENT = ScopedValue.newInstance();

  /// The caller, on the thread that a handler is called on and until it returns; otherwise [#SELF].
  public static RpcPeer current() {
    return CURRENT.orElse(SELF);
  }

  /// The address without the port; one of IPv6 is in brackets.
  public String host() {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  /// The address without the port and without brackets.
  public String ip() {
    return host().replace("[", "").replace("]", "");
  }

  /// Runs a handler for this caller.
  public <T, E extends Exception> T calls(ScopedValue.CallableOp<T, E> handler) throws E {
    return ScopedValue.where(CURRENT, this).call(handler);
  }
}
