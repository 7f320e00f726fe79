package org.consulkv.registry.agentless;

import java.util.List;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.codec.CallMethod;
import org.consulkv.state.codec.EncodedList;

/// Declares the operations that an agent sends for agentless instances.
public final class RemoteRegistry {
  /// A registration can be larger than its JSON, because checks repeat the id of their instance.
  private static final int MAX_REGISTRATION_BYTES = 2 << 20;

  /// Three bytes for each UTF-16 unit of the longest output or list of ids, and a margin.
  private static final int MAX_REQUEST_BYTES = 256 << 10;

  private RemoteRegistry() {}

  /// Changes are retryable, so that a failover fails none of them. They are not idempotent: the
  /// first copy of a repeated one could wait in a frozen server, and undo its client's later
  /// changes.
  public static List<RemoteOperation<?, ?>> operations() {
    return List.of(
        RemoteOperation.action(AgentlessCalls.REGISTER)
            .accepting(MAX_REGISTRATION_BYTES, Permission.any(Resource.SERVICE, Access.WRITE))
            .verifiedBy((call, peer) -> call.withCallerAddress(trusted(call.callerAddress(), peer)))
            .auditedAs(_ -> "register")
            .with(Trait.RETRYABLE)
            .shortResult(),
        RemoteOperation.action(AgentlessCalls.DEREGISTER)
            .accepting(MAX_REQUEST_BYTES)
            .verifiedBy((call, peer) -> call.withCallerAddress(trusted(call.callerAddress(), peer)))
            .auditedAs(_ -> "deregister")
            .with(Trait.RETRYABLE)
            .shortResult(),
        RemoteOperation.action(AgentlessCalls.MAINTAIN)
            .accepting(MAX_REQUEST_BYTES)
            .with(Trait.RETRYABLE)
            .shortResult(),
        RemoteOperation.action(AgentlessCalls.HEARTBEAT)
            .accepting(MAX_REQUEST_BYTES)
            .with(Trait.IDEMPOTENT)
            .shortResult(),
        RemoteOperation.read(AgentlessCalls.TTL_REGISTRATION)
            .accepting(MAX_REQUEST_BYTES)
            .shortResult(),
        RemoteOperation.read(
                new CallMethod<>(
                    AgentlessCalls.INSTANCES.name(),
                    AgentlessCalls.INSTANCES_READ,
                    EncodedList.codec(AgentlessCalls.INSTANCE_LIST, AgentlessCalls.INSTANCE)))
            .accepting(MAX_REQUEST_BYTES),
        RemoteOperation.read(AgentlessCalls.ADDRESS)
            .accepting(MAX_REQUEST_BYTES)
            .internal()
            .shortResult(),
        RemoteOperation.read(AgentlessCalls.EXISTING)
            .accepting(MAX_REQUEST_BYTES)
            .internal()
            .with(Trait.TRUSTS_SERVERS));
  }

  /// The caller's address permits a probe. A client agent could claim any, so it is trusted only
  /// with its own.
  static String trusted(String callerAddress, RpcPeer peer) {
    return peer.server() || AddressFormat.isSameIp(callerAddress, peer.ip()) ? callerAddress : "";
  }
}
