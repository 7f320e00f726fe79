package org.consulkv.rpc;

import org.consulkv.ports.rpc.RpcMethods;

/// Another protocol on the server port, registered with [RpcMethods#sharePortWith]. It gets the
/// connections whose first byte begins neither our protocol nor a TLS handshake.
public interface ForeignProtocol extends RpcMethods.Protocol {
  /// Stands in for a protocol that a starting server has not loaded yet. Otherwise its connections
  /// would be logged as malformed, or as lacking TLS.
  ForeignProtocol NOT_LOADED = (_, _) -> false;

  /// Adds handlers for the bytes after the first one. Called on the event loop of the connection.
  ///
  /// @return false to close the connection; nothing else that it has sent is processed
  boolean accept(int firstByte, ForeignConnection connection);
}
