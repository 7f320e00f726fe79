package org.consulkv.membership.pool;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.telemetry.log.AgentLog;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.testkit.machine.FreePort;

/// An agent's membership in the gossip pools, on loopback and free ports.
final class TestClusterMember implements AutoCloseable {
  final AgentConfig config;
  final ClusterMembership cluster;
  private final SystemTimers timers = new SystemTimers();
  final AgentMetrics metrics =
      new AgentMetrics(TelemetryConfig.DEFAULT, "", new SystemClock(), timers);
  private final AgentLog log;

  /// @param settings further configuration in HCL
  TestClusterMember(String name, String settings) throws IOException {
    String text =
        "node_name = \"%s\" ports { serf_lan = %d serf_wan = %d } gossip_wan { probe_interval ="
                .formatted(name, FreePort.next(), FreePort.next())
            + " \"1s\" probe_timeout = \"500ms\" } "
            + settings;
    LoadedConfig loaded =
        ConfigLoader.load(
            new ConfigInput(true, List.of(), Optional.empty(), List.of(text), List.of()));
    config = loaded.config();
    log =
        AgentLog.start(
            config.log(),
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
            new SystemClock());
    SystemRandomSource randomSource = new SystemRandomSource();
    cluster =
        ClusterMembership.start(
            config,
            new AgentDependencies(
                AgentIdentity.acquire(config, randomSource),
                log,
                () -> loaded,
                new SystemClock(),
                timers,
                randomSource,
                ProcessResources.system(),
                _ -> true,
                CompletableFuture.completedStage(null)),
            AgentNetwork.DEDICATED,
            metrics);
    cluster.await();
  }

  String address(boolean wan) {
    return "127.0.0.1:" + (wan ? config.ports().serfWan() : config.ports().serfLan());
  }

  /// Waits for a condition, which is checked after each change of a member or server.
  void until(BooleanSupplier condition)
      throws InterruptedException, TimeoutException, ExecutionException {
    CompletableFuture<Void> met = new CompletableFuture<>();
    Runnable look =
        () -> {
          if (condition.getAsBoolean()) {
            met.complete(null);
          }
        };
    cluster.onMember(_ -> look.run());
    cluster.servers().onChange(look);
    look.run();
    met.get(30, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws IOException {
    cluster.close();
    metrics.close();
    timers.close();
    log.close();
  }
}
