package org.consulkv.runtime.server;

import org.consulkv.config.AgentConfig;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.membership.ServerDirectory;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcMethods;

/// The components that a server has before its port opens and its log starts.
///
/// @param servers the verified servers of this datacenter
/// @param rpc for calls to other agents
/// @param port the methods of the server port
public record ServerParts(
    AgentConfig config,
    AgentDependencies dependencies,
    ClusterMembership cluster,
    ServerDirectory servers,
    RpcClient rpc,
    RpcMethods port) {}
