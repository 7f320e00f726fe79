package org.consulkv.consensus.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Makes Ratis send its messages through [RaftRpc]. Ratis instantiates this class by its name.
///
/// Threading: immutable.
public final class RaftRpcType implements RpcType {
  private static final String RPC_PARAMETER = "consul-kv.calls";

  /// Called by Ratis.
  public RaftRpcType() {}

  static Parameters parameters(RaftRpc rpc) {
    var parameters = new Parameters();
    parameters.put(RPC_PARAMETER, rpc, RaftRpc.class);
    return parameters;
  }

  @Override
  public String name() {
    return RaftRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(this, parameters.get(RPC_PARAMETER, RaftRpc.class));
  }

  private record Factory(RpcType type, RaftRpc rpc) implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return type;
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      RatisSettings.setForOuterServer(server.getProperties());
      return new RaftTransport(type, server, rpc);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division division, LeaderState state, FollowerInfo follower) {
      return new RatisLogAppender(division, state, follower);
    }
  }
}
