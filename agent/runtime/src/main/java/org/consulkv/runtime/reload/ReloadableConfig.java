package org.consulkv.runtime.reload;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.api.LimitConfig;
import org.consulkv.consensus.config.RatisLogConfig.Snapshots;
import org.consulkv.routing.tls.AgentTls;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcTls;
import org.consulkv.runtime.self.NodeRegistration;

/// The settings that a reload may change, for components that read them at each use.
///
/// Threading: thread-safe.
public final class ReloadableConfig {
  private volatile AgentConfig current;
  private final AgentTls tls;

  /// @throws AgentException if a certificate is invalid
  public ReloadableConfig(AgentConfig first) {
    current = first;
    tls = new AgentTls(first);
  }

  /// Reads the certificates that a new configuration names.
  ///
  /// @return applies the configuration
  /// @throws AgentException if a certificate is invalid
  public Runnable prepare(AgentConfig newer) {
    Runnable certificates = tls.prepare(newer);
    return () -> {
      certificates.run();
      current = newer;
    };
  }

  public LimitConfig limits() {
    return current.limits();
  }

  public Duration slowRequestThreshold() {
    return current.log().slowRequestThreshold();
  }

  /// The limits for connections from other agents.
  public RpcLimits rpcLimits() {
    return RpcLimits.DEFAULT.withIncoming(
        () -> current.limits().rpcMaxConnsPerClient(), current.limits().rpcHandshakeTimeout());
  }

  /// The TLS settings of new connections between agents; empty without TLS.
  public Optional<RpcTls> tls() {
    return tls.calls();
  }

  public AgentTls agentTls() {
    return tls;
  }

  /// When to save a snapshot of the log, and how many entries to keep.
  public Snapshots snapshots() {
    return new Snapshots(
        current.raft().snapshotThreshold(),
        current.raft().snapshotInterval(),
        current.raft().trailingLogs());
  }

  /// The node's metadata in the catalog.
  public Map<String, String> nodeMeta() {
    return NodeRegistration.nodeMeta(current);
  }
}
