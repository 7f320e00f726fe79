package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.dns.DnsServer;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.environment.process.PidFile;
import org.consulkv.environment.process.SystemdNotifier;
import org.consulkv.http.HttpServer;
import org.consulkv.limits.expiry.MissedTime;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.CloseTimeoutException;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemHeap;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.runtime.secure.SecureMode;
import org.consulkv.server.engine.capacity.HeapGrowth;
import org.consulkv.server.engine.capacity.HeapTrimmer;
import org.consulkv.telemetry.log.AgentLog;
import org.consulkv.telemetry.metrics.PauseMonitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs an agent until it stops.
final class AgentProgram {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final int FAILED = 1;

  /// Time in which busy clients of a server that stops can move to another server.
  private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

  /// Time for requests in progress when the agent stops.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

  /// The time that a stop may take, in addition to `leave_drain_time`. It is longer than the Raft
  /// log needs to report that it hangs, and shorter than the 90 s that systemd waits.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  private AgentProgram() {}

  /// @return the exit status
  /// @throws org.consulkv.config.source.ConfigException if the configuration has errors
  static int run(SecureMode secure, OutputStream out, OutputStream err) {
    PrintStream stdout = new PrintStream(out, true, UTF_8);
    PrintStream stderr = new PrintStream(err, true, UTF_8);
    JdkThreads.start();
    List<Runnable> earlyMessages = new ArrayList<>();
    LoadedConfig loaded = Extensions.checked(secure.load(earlyMessages::add));
    AgentConfig config = loaded.config();
    configureJdk();
    configureNetty();
    HttpServer.prepare();
    SystemRandomSource randomSource = new SystemRandomSource();
    AgentIdentity identity;
    try {
      identity = AgentIdentity.acquire(config, randomSource, earlyMessages::add);
    } catch (AgentException e) {
      stderr.println("==> " + e.getMessage());
      return FAILED;
    }
    SystemClock clock = new SystemClock();
    var deadline =
        new StopDeadline(
            STOP_TIMEOUT.plus(config.raft().leaveDrainTime()),
            stderr,
            () -> Runtime.getRuntime().halt(FAILED));
    try (deadline;
        identity;
        AgentLog log = AgentLog.start(config.log(), stdout, clock);
        SystemTimers timers = new SystemTimers()) {
      stdout.print(secure.instructions(config));
      stdout.print(StartupBanner.of(config, identity.nodeId()));
      stdout.flush();
      AgentShutdown shutdown =
          AgentShutdown.watch(SystemdNotifier.of(System.getenv()), stderr, deadline);
      earlyMessages.forEach(Runnable::run);
      loaded.warnings().forEach(LOG::warn);
      // Only opening a file is fatal, so that a lost backup volume keeps no server from starting.
      WrittenPaths.check(config, true).forEach(finding -> LOG.error(finding.message()));
      checkJvmRole(config.role());
      AgentDependencies dependencies =
          new AgentDependencies(
              identity,
              log,
              () -> Extensions.checked(secure.load()),
              clock,
              timers,
              randomSource,
              ProcessResources.system().withExpiry(new MissedTime(clock, timers)),
              _ -> true,
              secure.tokensCreated());
      int status = serve(loaded, secure, dependencies, shutdown);
      LOG.atInfo().addKeyValue("code", status).log("Exit code");
      return status;
    } catch (IOException e) {
      stderr.println("==> Setting up logging failed: " + e.getMessage());
      return FAILED;
    }
  }

  /// The launcher has to guess the role before Java starts, and the argument file that it selects
  /// names its role. Flags always give the right guess.
  private static void checkJvmRole(AgentConfig.RoleConfig role) {
    String actual = role.dev() ? "dev" : role.server() ? "server" : "client";
    String guessed = System.getProperty("consul.jvm.role", actual);
    if (!guessed.equals(actual)) {
      LOG.atWarn()
          .addKeyValue("role", actual)
          .addKeyValue("options_role", guessed)
          .addKeyValue("flag", role.dev() ? "-dev" : role.server() ? "-server" : "-server=false")
          .log("running with the JVM options of another role: add the flag to the command line");
    }
  }

  private static int serve(
      LoadedConfig loaded,
      SecureMode secure,
      AgentDependencies dependencies,
      AgentShutdown shutdown) {
    AgentConfig config = loaded.config();
    var autoReload = new AutoReload(loaded, dependencies.timers(), Thread::startVirtualThread);
    try {
      Optional<Path> pidFile = config.process().pidFile();
      PidFile pid = pidFile.isPresent() ? PidFile.write(pidFile.get()) : null;
      try (pid;
          RunningAgent agent = start(loaded, secure, dependencies);
          HttpServer http = serveHttp(agent);
          DnsServer dns = serveDns(agent, dependencies);
          SystemTimers pauseTimers = new SystemTimers()) {
        shutdown.follow(agent);
        announceDns(dns);
        config.addresses().http().forEach(address -> announce(address, "HTTP"));
        config.addresses().https().forEach(address -> announce(address, "HTTPS"));
        config.proxyProtocol().addresses().forEach(address -> announce(address, "PROXY protocol"));
        agent.onReload(http::prepare);
        agent.awaitStart();

        var heap = new SystemHeap();
        PauseMonitor.start(
            config.role().server() ? PauseMonitor.SERVER_INTERVAL : PauseMonitor.CLIENT_INTERVAL,
            dependencies.clock(),
            pauseTimers,
            heap,
            agent.metrics());
        HeapTrimmer.start(
            heap,
            () -> agent.server().map(server -> server.capacity().used()).orElse(0L),
            config.role().server() ? HeapTrimmer.Limits.SERVER : HeapTrimmer.Limits.CLIENT_AGENT,
            dependencies.timers());
        agent
            .server()
            .ifPresent(
                server -> HeapGrowth.start(heap, server.capacity()::used, dependencies.timers()));
        int status = watch(agent, autoReload, shutdown);
        if (agent.server().filter(server -> server.status().peers().size() > 1).isPresent()) {
          http.drain(DRAIN_TIMEOUT);
        }
        agent.prepareStop();
        http.stop(REQUEST_TIMEOUT);
        return status;
      }
    } catch (AgentException e) {
      LOG.atError().addKeyValue("error", e.getMessage()).log("Error starting agent");
      return FAILED;
    } catch (CloseTimeoutException e) {
      LOG.atError().addKeyValue("error", e.getMessage()).log("failed to stop the agent");
      return FAILED;
    }
  }

  private static RunningAgent start(
      LoadedConfig loaded, SecureMode secure, AgentDependencies dependencies) {
    RunningAgent agent = RunningAgent.start(loaded, dependencies, Extensions.ofAgent());
    try {
      secure.createTokens(agent, dependencies.timers());
      return agent;
    } catch (AgentException e) {
      agent.close();
      throw e;
    }
  }

  /// Runs the configured watches and automatic reloads until the agent stops.
  private static int watch(RunningAgent agent, AutoReload autoReload, AgentShutdown shutdown) {
    try (AgentWatches watches = new AgentWatches(agent);
        autoReload) {
      agent.onReload(watches::prepare);
      watches.prepare(agent.config()).run();
      autoReload.start(agent::config, agent::reloadAutomatically);
      return shutdown.await(agent);
    }
  }

  private static void announce(ListenAddress address, String protocol) {
    LOG.atInfo()
        .addKeyValue("address", address)
        .addKeyValue("network", address instanceof ListenAddress.Tcp ? "tcp" : "unix")
        .log("Started {} server", protocol);
  }

  /// The JDK would refuse clients that indicate a server name with an underscore, although no
  /// listener needs the name.
  private static void configureJdk() {
    System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
  }

  /// Sets an arbitrary machine id: Netty would otherwise search all network interfaces for one that
  /// is not used here.
  private static void configureNetty() {
    String id = "00:00:00:00:00:00:00:01";
    System.setProperty("io.netty.machineId", id);
    System.setProperty("org.apache.ratis.thirdparty.io.netty.machineId", id);
  }

  private static void announceDns(DnsServer dns) {
    for (InetSocketAddress address : dns.addresses()) {
      String shown = new ListenAddress.Tcp(address.getHostString(), address.getPort()).toString();
      for (String network : List.of("tcp", "udp")) {
        LOG.atInfo()
            .addKeyValue("address", shown)
            .addKeyValue("network", network)
            .log("Started DNS server");
      }
    }
  }

  private static DnsServer serveDns(RunningAgent agent, AgentDependencies dependencies) {
    try {
      return DnsServer.start(agent, dependencies.clock(), dependencies.randomSource());
    } catch (IOException e) {
      throw new AgentException("Failed to start the DNS server: " + e.getMessage(), e);
    }
  }

  private static HttpServer serveHttp(RunningAgent agent) {
    try {
      return HttpServer.start(agent);
    } catch (IOException e) {
      throw new AgentException("Failed to start the HTTP API: " + e.getMessage(), e);
    }
  }
}
