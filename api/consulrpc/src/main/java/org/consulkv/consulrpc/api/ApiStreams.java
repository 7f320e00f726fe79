package org.consulkv.consulrpc.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcPeer;

/// Makes requests to the API whose body or response may have any length.
@FunctionalInterface
public interface ApiStreams {
  /// Receives a response.
  @FunctionalInterface
  interface Receiver {
    /// Takes the status and the headers, and returns the destination of the body.
    OutputStream begin(ApiResponse head) throws IOException;
  }

  /// Sends a request for [RpcPeer#current], and blocks until the response was written.
  ///
  /// @throws RpcException if the request is refused without a response
  void exchange(HttpEquivalent request, InputStream body, Receiver receiver) throws IOException;
}
