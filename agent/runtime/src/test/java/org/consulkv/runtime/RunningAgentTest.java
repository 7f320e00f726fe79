package org.consulkv.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.telemetry.LogLevel;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.Version;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.membership.Member;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.ports.Timers;
import org.consulkv.routing.router.Router;
import org.consulkv.runtime.driver.AgentDrivers;
import org.consulkv.runtime.self.AgentSelf;
import org.consulkv.runtime.server.CatchUpGate;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.telemetry.log.AgentLog;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.telemetry.metrics.ProcessGauges;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@ProcessTier
@Isolated
class RunningAgentTest {
  private final SystemTimers timers = new SystemTimers();
  private volatile String logLevel = "info";
  private volatile String limits = "";
  private String services = "";
  private int port;
  private int gossipPort;
  private int wanPort;

  @SuppressWarnings("NullAway.Init") // set before each test
  private AgentLog log;

  @BeforeEach
  void startLogging() throws IOException {
    log =
        AgentLog.start(
            config().log(),
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
            new SystemClock());
    port = FreePort.next();
    gossipPort = FreePort.next();
    wanPort = FreePort.next();
  }

  @AfterEach
  void stopLogging() throws IOException {
    log.close();
    timers.close();
  }

  @Test
  void reportsItsIdentity() {
    try (RunningAgent agent = start()) {
      AgentSelf self = agent.self();
      assertThat(self.config())
          .containsEntry("NodeName", "node1")
          .containsEntry("Datacenter", "east")
          .containsEntry("Server", true)
          .containsEntry("Version", Version.NUMBER);
      assertThat(self.debugConfig()).containsEntry("ConnectEnabled", true);
      assertThat(self.debugConfig()).containsEntry("GRPCPort", -1).containsEntry("GRPCTLSPort", -1);
      assertThat(self.meta()).containsEntry("consul-network-segment", "");
      assertThat(self.stats().keySet())
          .containsExactly("agent", "build", "consul", "raft", "runtime", "serf_lan", "serf_wan");
      assertThat(self.stats().get("consul")).containsEntry("leader_addr", "127.0.0.1:" + port);
      assertThat(self.debugConfig()).containsEntry("EncryptKey", "hidden");
    }
  }

  @Test
  void refusesToStartWithConsulClientsAndNoExtensionThatServesThem() {
    services = "consul_clients { enabled = true }";

    assertThatThrownBy(this::start)
        .isInstanceOf(AgentException.class)
        .hasMessage("consul_clients needs an extension that this agent does not have");
  }

  @Test
  void isTheOnlyMemberOfBothPools() {
    try (RunningAgent agent = start()) {
      Member member = agent.members(false).getFirst();
      assertThat(member.name()).isEqualTo("node1");
      assertThat(member.tags())
          .containsEntry("role", "consul")
          .containsEntry("dc", "east")
          .containsEntry("id", agent.nodeId())
          .containsEntry("port", Integer.toString(port));
      assertThat(agent.members(true).getFirst().name()).isEqualTo("node1.east");
    }
  }

  @Test
  void registersItsGauges() {
    try (RunningAgent agent = start()) {
      assertThat(agent.metrics().dump().gauges().stream().map(MetricsDump.Gauge::name))
          .contains(
              "consul.runtime.alloc_bytes",
              "consul.runtime.max_heap_bytes",
              "consul.server.isLeader",
              "consul.raft.peers",
              "consul.members.clients",
              "consul.session_ttl.active",
              "consul.state.nodes",
              "consul.state.services",
              "consul.state.service_instances");
      assertThat(agent.metrics().prometheus()).isEmpty();
    }
  }

  @Test
  void countsNodesAndServicesInTheCatalog() {
    try (RunningAgent agent = start()) {
      for (String of : List.of("nodes", "services", "service_instances")) {
        Await.until(() -> gauge(agent, "consul.state." + of) == 1);
      }
    }
  }

  private static double gauge(RunningAgent agent, String name) {
    return agent.metrics().dump().gauges().stream()
        .filter(gauge -> gauge.name().equals(name))
        .findFirst()
        .orElseThrow()
        .value();
  }

  @Test
  void appliesANewLogLevelOnReload() {
    try (RunningAgent agent = start()) {
      logLevel = "warn";
      agent.reload();
      assertThat(agent.config().log().level()).isEqualTo(LogLevel.WARN);
    }
  }

  @Test
  void namesTheChangedKeysThatNeedARestartAtEachReload() {
    services = "disable_coordinates = true ";
    Logger logger = (Logger) LoggerFactory.getLogger("agent");
    var logged = new ListAppender<ILoggingEvent>();
    try (RunningAgent agent = start()) {
      logged.start();
      logger.addAppender(logged);
      logLevel = "warn";
      agent.reload();
      services = "disable_coordinates = false domain = \"other\" ";
      agent.reload();
      agent.reload();
      services = "disable_coordinates = true ";
      agent.reload();
    } finally {
      logger.detachAppender(logged);
    }
    String keys = "[keys=\"disable_coordinates,domain\"]";
    assertThat(logged.list)
        .filteredOn(event -> event.getMessage().contains("need a restart"))
        .map(event -> event.getLevel() + " " + event.getKeyValuePairs())
        .containsExactly("WARN " + keys, "WARN " + keys);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          acl.default_policy | acl { enabled = true } | acl { enabled = true default_policy = "deny" }
          acl.enabled | '' | acl { enabled = true }
          acl.tokens.initial_management | '' | acl { tokens { initial_management = "s3cret" } }
          enable_script_checks | enable_script_checks = true | ''
          http_config.block_endpoints | '' | http_config { block_endpoints = ["/v1/kv"] }
          ports.http | '' | ports { http = -1 }
          encrypt | '' | encrypt = "s3cretAAAAAAAAAAAAAAAA=="
          encrypt | encrypt = "AAAAAAAAAAAAAAAAAAAAAA==" | encrypt = "s3cretAAAAAAAAAAAAAAAA=="
          """)
  void failsAReloadThatCannotApplyASecuritySetting(String key, String before, String after) {
    services = before + " ";
    try (RunningAgent agent = start()) {
      logLevel = "warn";
      services = after + " ";
      assertThatThrownBy(agent::reload)
          .isInstanceOf(AgentException.class)
          .hasMessageContainingAll(key, "restart")
          .hasMessageNotContaining("s3cret");
      assertThatThrownBy(agent::reloadAutomatically).hasMessageContaining(key);
      assertThat(agent.config().log().level()).isEqualTo(LogLevel.INFO);

      services = before + " ";
      agent.reload();
      assertThat(agent.config().log().level()).isEqualTo(LogLevel.WARN);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          '' | enable_script_checks = false acl { default_policy = "allow" }
          acl { tokens { initial_management = "secret" } } | ''
          encrypt = "AAAAAAAAAAAAAAAAAAAAAA==" | ''
          """)
  void reloadsAfterADefaultWasSpelledOutOrASecretWasRemoved(String before, String after) {
    services = before + " ";
    try (RunningAgent agent = start()) {
      logLevel = "warn";
      services = after + " ";
      agent.reload();
      assertThat(agent.config().log().level()).isEqualTo(LogLevel.WARN);
    }
  }

  @Test
  void reloadsAfterTheGossipKeyWasRotated() {
    String key = "BBBBBBBBBBBBBBBBBBBBBA==";
    services = "encrypt = \"AAAAAAAAAAAAAAAAAAAAAA==\" ";
    try (RunningAgent agent = start()) {
      var install = new KeyringRequest(KeyringRequest.KeyringAction.INSTALL, key, 0, false, "");
      assertThat(agent.keyrings().runOrFail(install).join()).isNotEmpty();
      logLevel = "warn";
      services = "encrypt = \"" + key + "\" ";
      agent.reload();
      var remove = new KeyringRequest(KeyringRequest.KeyringAction.REMOVE, key, 0, false, "");
      assertThat(agent.keyrings().runOrFail(remove).join()).isNotEmpty();
      agent.reload();
      assertThat(agent.config().log().level()).isEqualTo(LogLevel.WARN);
    }
  }

  @Test
  void keepsItsConfigurationIfAReloadFails() {
    try (RunningAgent agent = start()) {
      logLevel = "bogus";
      assertThatThrownBy(agent::reload)
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("Invalid log level: bogus");
      assertThat(agent.config().log().level()).isEqualTo(LogLevel.INFO);
    }
  }

  @Test
  void storesValuesUpToTheConfiguredLimit() throws Exception {
    limits = "kv_max_value_size = 3000000";
    byte[] value = new byte[3_000_000];
    try (RunningAgent agent = start()) {
      KvCommand command = new KvCommand.Set(Key.of("large"), Bytes.owning(value), 0);
      assertThat(agent.server().orElseThrow().writes().propose(command).get(10, TimeUnit.SECONDS))
          .isInstanceOf(KvOutcome.Done.class);
    }
  }

  @Test
  void endsWithStatusZeroAfterLeaving() throws Exception {
    try (RunningAgent agent = start()) {
      CompletableFuture<Void> left = agent.leave();
      assertThat(agent.ended().get(10, TimeUnit.SECONDS)).isZero();
      assertThat(left).isDone();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {CatchUpGate.class, Router.class, LocalServices.class, ProcessGauges.class})
  void aStartThatFailsInAnyComponentReleasesItsPorts(Class<?> component) {
    Timers failing =
        (delay, task) -> {
          if (StackWalker.getInstance()
              .walk(
                  frames -> frames.anyMatch(it -> it.getClassName().equals(component.getName())))) {
            throw new IllegalStateException("a bug");
          }
          return timers.after(delay, task);
        };
    var random = new SystemRandomSource();
    var dependencies =
        new AgentDependencies(
            AgentIdentity.acquire(config(), random),
            log,
            this::load,
            new SystemClock(),
            failing,
            random,
            ProcessResources.system(),
            _ -> true,
            CompletableFuture.completedStage(null));

    assertThatThrownBy(
            () -> {
              try (RunningAgent agent =
                  RunningAgent.startEmbedded(
                      load(), dependencies, List.of(), AgentDrivers.SYSTEM)) {
                agent.awaitStart();
              }
            })
        .hasMessage("a bug");

    start().close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"retry_join", "retry_join_wan"})
  void refusesToStartWithAProviderAndNoExtensionThatFindsAddresses(String key) {
    services = key + " = [\"provider=k8s\"] ";

    assertThatThrownBy(this::start)
        .isInstanceOf(AgentException.class)
        .hasMessageContainingAll("provider=k8s", "without the extension auto-join");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config_entries { bootstrap { kind = \"mesh\" } }",
        "connect { ca_config { leaf_cert_ttl = \"2h\" } }",
        "default_intention_policy = \"deny\""
      })
  void refusesSettingsThatNeedAMissingExtension(String setting) {
    services = setting;

    assertThatThrownBy(this::start)
        .isInstanceOf(AgentException.class)
        .hasMessageStartingWith(setting.substring(0, setting.indexOf(' ')) + " needs an extension");
  }

  @Test
  void failsToStartOnPortsInUse() {
    try (RunningAgent _ = start()) {
      assertThatThrownBy(this::start)
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("bind: address already in use");
    }
  }

  @Test
  void syncsTheCatalogOnlyOnceItsTokenExists() {
    CompletableFuture<Void> tokensCreated = new CompletableFuture<>();
    services = "service { name = \"web\" } ";
    try (RunningAgent agent = start(tokensCreated)) {
      Await.until(() -> isInCatalog(agent, "consul")); // the leader registers the servers
      assertThat(isInCatalog(agent, "web")).isFalse();
      tokensCreated.complete(null);
      Await.until(() -> isInCatalog(agent, "web"));
    }
  }

  private static boolean isInCatalog(RunningAgent agent, String service) {
    Snapshot state = agent.server().orElseThrow().reads().snapshot();
    return !CatalogQueries.health(state, WatchSet.NONE, service).value().isEmpty();
  }

  private RunningAgent start() {
    return start(CompletableFuture.completedFuture(null));
  }

  private RunningAgent start(CompletableFuture<Void> tokensCreated) {
    LoadedConfig loaded = load();
    RunningAgent agent =
        RunningAgent.start(
            loaded,
            new AgentDependencies(
                AgentIdentity.acquire(loaded.config(), new SystemRandomSource()),
                log,
                this::load,
                new SystemClock(),
                timers,
                new SystemRandomSource(),
                ProcessResources.system(),
                _ -> true,
                tokensCreated),
            List.of());
    agent.awaitStart();
    return agent;
  }

  private AgentConfig config() {
    return load().config();
  }

  private LoadedConfig load() {
    String text =
        "node_name = \"node1\" datacenter = \"east\" log_level = \"%s\" ports { server = %d serf_lan = %d serf_wan = %d }"
                .formatted(logLevel, port, gossipPort, wanPort)
            + " "
            + services
            + "limits { "
            + limits
            + " }";
    return ConfigLoader.load(
        new ConfigInput(true, List.of(), Optional.empty(), List.of(text), List.of()));
  }

  @Test
  void reportsTheAddressThatOtherAgentsJoin() {
    try (RunningAgent agent = start()) {
      assertThat(agent.self().debugConfig())
          .containsEntry(
              "SerfAdvertiseAddrLAN", "tcp://127.0.0.1:" + agent.config().ports().serfLan());
    }
  }
}
