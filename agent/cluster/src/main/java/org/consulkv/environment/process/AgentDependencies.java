package org.consulkv.environment.process;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.telemetry.log.LogControl;

/// The components that an agent gets from its environment.
///
/// @param reloaded reads the configuration again, from the same sources
/// @param reachable whether a server may call this server port; tests use it to cut links
/// @param tokensCreated completes when the agent's token exists; anti-entropy waits for it
public record AgentDependencies(
    AgentIdentity identity,
    LogControl log,
    Supplier<LoadedConfig> reloaded,
    Clock clock,
    Timers timers,
    RandomSource randomSource,
    ProcessResources resources,
    Predicate<InetSocketAddress> reachable,
    CompletionStage<Void> tokensCreated) {
  public AgentDependencies withTimers(Timers other) {
    return new AgentDependencies(
        identity, log, reloaded, clock, other, randomSource, resources, reachable, tokensCreated);
  }
}
