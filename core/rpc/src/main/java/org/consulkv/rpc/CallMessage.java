package org.consulkv.rpc;

import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;

/// The messages of an incoming connection for calls, independent of their encoding. A codec passes
/// [Inbound] messages up the pipeline, and encodes [Outbound] ones. The number of a call is unique
/// on its connection.
public final class CallMessage {
  private CallMessage() {}

  /// From the caller.
  public sealed interface Inbound {}

  /// To the caller. The memory of a [Response] is counted until its write completes.
  public sealed interface Outbound {}

  public record Request(long call, String method, Bytes content) implements Inbound {}

  /// A request that was not read.
  public record TooLong(long call, String method, long limitBytes) implements Inbound {}

  /// The call gets no response.
  public record Cancel(long call) implements Inbound {}

  /// The client of the call has left, but its agent still waits for the response.
  public record Abandon(long call) implements Inbound {}

  public record Response(long call, Bytes content) implements Outbound {}

  public record Failure(long call, RpcException error) implements Outbound {}

  /// Shows that the server is alive while it does not read.
  public record Heartbeat() implements Outbound {}

  /// All calls that were executed have been answered. Others are neither executed nor answered.
  public record Stopping() implements Outbound {}
}
