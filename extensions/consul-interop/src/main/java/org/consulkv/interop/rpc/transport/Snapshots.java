package org.consulkv.interop.rpc.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.server.engine.log.ReplicaStatus;

/// Saves and restores snapshots. The request and the reply are each a MessagePack map, followed by
/// the archive if there is one.
@FunctionalInterface
public interface Snapshots {
  /// Receives the reply of an exchange that has succeeded so far.
  @FunctionalInterface
  interface Receiver {
    /// Takes the map, and returns the destination of the archive.
    OutputStream begin(Bytes reply) throws IOException;
  }

  /// Answers a request of [RpcPeer#current], and blocks until the reply was written. Throws an
  /// unchecked exception to refuse it.
  void exchange(Bytes request, InputStream archive, Receiver receiver) throws IOException;

  /// Encodes the map of a reply.
  ///
  /// @param error empty for a success
  static Bytes reply(String error, long index, ReplicaStatus.Contact leader) {
    MsgWriter reply = new MsgWriter().map(7);
    reply.text("Backend").integer(0);
    reply.text("ConsistencyLevel").text("");
    reply.text("Error").text(error);
    reply.text("Index").unsigned(index);
    reply.text("KnownLeader").bool(leader.knownLeader());
    reply.text("LastContact").integer(leader.last().toNanos());
    reply.text("NotModified").bool(false);
    return reply.toBytes();
  }
}
