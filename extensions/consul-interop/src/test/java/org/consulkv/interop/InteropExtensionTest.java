package org.consulkv.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.directory.MirroredFile;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.mesh.MeshExtension;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.rpc.ForeignProtocol;
import org.consulkv.runtime.Extension;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.runtime.server.ServerParts;
import org.consulkv.server.Server;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.telemetry.log.LogControl;
import org.consulkv.telemetry.log.LogStream;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class InteropExtensionTest {
  @TempDir Path directory;
  private final SystemTimers timers = new SystemTimers();

  @AfterEach
  void stopTimers() {
    timers.close();
  }

  @Test
  void reservesTheFirstBytesOfConsulsProtocolBeforeItsClassesAreLoaded() {
    try (RunningAgent agent = start(new MeshExtension(), new InteropExtension())) {
      assertThat(agent.rpc().otherProtocol()).contains(ForeignProtocol.NOT_LOADED);

      agent.awaitStart();

      assertThat(agent.rpc().otherProtocol().orElseThrow()).isNotSameAs(ForeignProtocol.NOT_LOADED);
    }
  }

  @Test
  void aServerThatWasPausedRefusesWritesBeforeAnyExtensionHasStarted() throws IOException {
    MirroredFile.of(directory.resolve("consul-clients-mode")).write("1 paused\n");
    List<CompletableFuture<Outcome>> writes = new ArrayList<>();
    var writer =
        new Extension() {
          @Override
          public Consumer<Server> prepareServer(ServerParts parts) {
            return server ->
                writes.add(server.writes().propose(new KvCommand.Set(Key.of("a"), Bytes.EMPTY, 0)));
          }
        };

    try (RunningAgent agent = start(new MeshExtension(), new InteropExtension(), writer)) {
      agent.awaitStart();

      assertThatThrownBy(writes.getFirst()::join)
          .hasRootCauseMessage("writes are paused for the switch to the Consul servers");
    }
  }

  private RunningAgent start(Extension... extensions) {
    String text =
        """
        node_name = "node1" server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%s"
        ports { serf_lan = %d, serf_wan = -1, server = %d }
        consul_clients { enabled = true }
        """
            .formatted(directory, FreePort.next(), FreePort.next());
    LoadedConfig loaded =
        ConfigLoader.load(
            new ConfigInput(false, List.of(), Optional.empty(), List.of(text), List.of()));
    var random = new SystemRandomSource();
    return RunningAgent.startEmbedded(
        loaded,
        new AgentDependencies(
            AgentIdentity.acquire(loaded.config(), random),
            new NoLog(),
            () -> loaded,
            new SystemClock(),
            timers,
            random,
            ProcessResources.system(),
            _ -> true,
            CompletableFuture.completedStage(null)),
        List.of(extensions),
        AgentDrivers.SYSTEM);
  }

  private static final class NoLog implements LogControl {
    @Override
    public void setLevel(LogLevel level) {}

    @Override
    public LogStream.Subscription subscribe(LogLevel level, boolean json, LogStream.Sink sink) {
      return () -> {};
    }
  }
}
