package org.consulkv.server;

import java.util.List;
import java.util.function.Supplier;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.ports.Timers;
import org.consulkv.server.discovery.agentless.AgentlessChecks;
import org.consulkv.server.discovery.agentless.ImplicitChecks;
import org.consulkv.server.discovery.checks.CheckSource;
import org.consulkv.server.discovery.checks.ServerProbes;
import org.consulkv.server.discovery.checks.TtlMonitor;
import org.consulkv.server.engine.operation.Capabilities;
import org.consulkv.server.keyvalue.keycheck.KeyChecks;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.state.Snapshot;

/// Creates the leader's timers and probes, which agentless instances and keys share.
///
/// Threading: thread-safe.
final class CheckComponents {
  /// Instances come first, because their probes were admitted to the memory budget.
  private static final List<CheckSource> SOURCES =
      List.of(AgentlessChecks.SOURCE, KeyChecks.SOURCE);

  final TtlMonitor ttls;
  final ServerProbes probes;
  final ImplicitChecks implicit;

  CheckComponents(
      ServerDependencies dependencies, EngineComponents engine, AclResolver aclResolver) {
    Supplier<Snapshot> state = dependencies.store()::snapshot;
    Timers timers = dependencies.timers();
    ttls =
        new TtlMonitor(
            SOURCES,
            engine.writes,
            state,
            dependencies.log()::status,
            dependencies.clock(),
            timers,
            dependencies.resources().expiry(),
            dependencies.context().observer());
    probes =
        new ServerProbes(
            SOURCES,
            HeapShare.SERVER_CHECKS::bytes,
            engine.writes,
            engine.reads,
            state,
            timers,
            dependencies.resources().blocking());
    implicit =
        new ImplicitChecks(
            dependencies.config().datacenter(), engine.writes, state, probes, aclResolver, timers);

    Capabilities capabilities = engine.capabilities;
    capabilities
        .provide(ImplicitChecks.class, implicit)
        .provide(TtlMonitor.class, ttls)
        .provide(ServerProbes.class, probes);
  }
}
