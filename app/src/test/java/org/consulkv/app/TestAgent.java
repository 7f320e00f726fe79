package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.command.Terminal;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.dns.DnsServer;
import org.consulkv.environment.directory.AgentIdentity;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.http.HttpServer;
import org.consulkv.interop.InteropExtension;
import org.consulkv.interop.takeover.Takeover;
import org.consulkv.limits.expiry.ExpiryGuard;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.SystemTimers;
import org.consulkv.protocol.http.Response;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Table;
import org.consulkv.state.store.Store;
import org.consulkv.telemetry.log.AgentLog;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;

/// An agent with its API, DNS and watches on free ports of the loopback address; in dev mode by
/// default.
///
/// Threading: confined to the thread of the test.
final class TestAgent implements AutoCloseable {
  /// The settings that [#metric] needs.
  static final String TELEMETRY =
      " telemetry { prometheus_retention_time = \"1h\" disable_hostname = true } ";

  final int port = FreePort.next();
  final int securePort = FreePort.next();
  final int dnsPort = FreePort.next();
  final int lanPort = FreePort.next();
  final int wanPort = FreePort.next();
  final int serverPort = FreePort.next();
  final RunningAgent agent;
  private final List<String> fragments = new ArrayList<>();
  private final SystemTimers timers = new SystemTimers();
  private final AgentLog log;
  final HttpServer http;
  private final DnsServer dns;
  private final boolean dev;
  private boolean closed;
  private final AgentWatches watches;

  /// @param settings configuration in HCL; `HTTPS` is replaced by a free port
  TestAgent(String settings) throws IOException {
    this(true, settings);
  }

  /// @param dev whether it runs as with `-dev`
  /// @param settings configuration in HCL; `HTTPS` is replaced by a free port
  TestAgent(boolean dev, String settings) throws IOException {
    this(dev, settings, ExpiryGuard.NONE);
  }

  TestAgent(boolean dev, String settings, ExpiryGuard expiry) throws IOException {
    this.dev = dev;
    fragments.add(
        """
        node_name = "node1" retry_interval = "1s"
        ports { http = %d, dns = %d, serf_lan = %d, serf_wan = %d, server = %d }
        """
            .formatted(port, dnsPort, lanPort, wanPort, serverPort));
    fragments.add(settings.replace("HTTPS", Integer.toString(securePort)));
    LoadedConfig loaded = load();
    AgentConfig config = loaded.config();
    log =
        AgentLog.start(
            config.log(),
            new PrintStream(OutputStream.nullOutputStream(), false, UTF_8),
            new SystemClock());
    SystemRandomSource randomSource = new SystemRandomSource();
    agent =
        RunningAgent.start(
            loaded,
            new AgentDependencies(
                AgentIdentity.acquire(config, randomSource),
                log,
                this::load,
                new SystemClock(),
                timers,
                randomSource,
                ProcessResources.system().withExpiry(expiry),
                _ -> true,
                CompletableFuture.completedStage(null)),
            Extensions.ofAgent());
    http = HttpServer.start(agent);
    agent.awaitStart();

    dns = DnsServer.start(agent, new SystemClock(), randomSource);
    agent.onReload(http::prepare);
    watches = new AgentWatches(agent);
    agent.onReload(watches::prepare);
    watches.prepare(config).run();
  }

  /// Empty without `consul_clients.enabled`.
  Optional<Takeover> takeover() {
    return agent.extension(InteropExtension.class).takeover();
  }

  private LoadedConfig load() {
    return ConfigLoader.load(
        new ConfigInput(dev, List.of(), Optional.empty(), List.copyOf(fragments), List.of()));
  }

  /// Reloads the agent with these settings.
  void reload(String settings) {
    change(settings);
    agent.reload();
  }

  /// Sets the settings for the next reload.
  void change(String settings) {
    fragments.set(1, settings.replace("HTTPS", Integer.toString(securePort)));
  }

  /// The sum of the Prometheus series that start with this text after `consul_`; 0 without any.
  double metric(String start) {
    return agent
        .metrics()
        .prometheus()
        .orElseThrow()
        .lines()
        .filter(line -> line.startsWith("consul_" + start))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  /// Waits until the leader has registered this agent's node as alive, which sessions require.
  void awaitRegistered() {
    String checks = "/v1/health/node/" + agent.config().node().name();
    Await.until(() -> get(checks).matches("(?s).*serfHealth[^}]*passing.*"));
  }

  /// Runs `steps` while the agent starts no scheduled task, such as a full sync.
  void withoutTimers(Runnable steps) {
    var held = new CompletableFuture<Boolean>();
    var released = new CompletableFuture<Boolean>();
    timers.after(
        Duration.ZERO,
        () -> {
          held.complete(true);
          released.join();
        });
    try {
      held.join();
      agent.synced().join();
      steps.run();
    } finally {
      released.complete(true);
    }
  }

  /// Gives the state of an idle, single server the version of the previous release.
  void lowerStateVersion() {
    Store store = agent.server().orElseThrow().store();
    agent.synced().join();
    Runnable lower =
        () -> {
          Snapshot state = store.snapshot();
          var image = new ByteArrayOutputStream();
          try {
            var writer =
                new StateImage.Writer(
                    image, StateVersion.OF_PREVIOUS_RELEASE, state.index(), state.restoreIndex());
            for (Table<?> table : state.schema().tables()) {
              writer.copy(state, table);
            }
            writer.finish();
            store.restore(new ByteArrayInputStream(image.toByteArray()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    // On the thread of the timers, so that no scheduled task writes meanwhile.
    CompletableFuture.runAsync(lower, task -> timers.after(Duration.ZERO, task)).join();
  }

  Client client() {
    return new Client(ClientConfig.of("127.0.0.1:" + port));
  }

  String get(String pathAndQuery) {
    return answer("GET", pathAndQuery, "");
  }

  String put(String pathAndQuery, String body) {
    return answer("PUT", pathAndQuery, body);
  }

  /// Status and body of the response, as `200 true`.
  String answer(String method, String pathAndQuery, String body) {
    try (Response answer =
        client().request(method, pathAndQuery).body(body.getBytes(UTF_8)).send()) {
      return answer.status() + " " + answer.text().strip();
    }
  }

  /// The DNS records of a name, sorted, or the error message.
  List<String> dns(String name, String type) {
    return dns("127.0.0.1:" + dnsPort, name, type);
  }

  /// The same from the agent at another host and port.
  @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // the platform's client of DNS; it asks our agent
  static List<String> dns(String agent, String name, String type) {
    Hashtable<String, String> settings = new Hashtable<>();
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.put(Context.PROVIDER_URL, "dns://" + agent);
    try {
      Attribute records =
          new InitialDirContext(settings).getAttributes(name, new String[] {type}).get(type);
      List<String> texts = new ArrayList<>();
      for (int i = 0; records != null && i < records.size(); i++) {
        texts.add(records.get(i).toString());
      }
      return texts.stream().sorted().toList();
    } catch (NamingException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  /// Output of a command, preceded by its exit status unless that is 0.
  String consul(String... words) {
    return consul(false, words);
  }

  /// @param screen whether standard output is a terminal
  String consul(boolean screen, String... words) {
    List<String> line = new ArrayList<>(List.of(words));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    var terminal =
        new Terminal(
            Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + port),
            new ByteArrayInputStream(new byte[0]),
            out,
            out);
    terminal.setScreen(screen);
    int status = Main.cli().run(line, terminal);
    return (status == 0 ? "" : status + " ") + out.toString(UTF_8);
  }

  @Override
  public void close() throws IOException {
    stop();
  }

  /// Stops like the program after SIGTERM.
  void terminate() throws IOException {
    agent.prepareStop();
    http.stop(Duration.ofSeconds(1));
    stop();
  }

  /// Stops without leaving the cluster; has no effect if it is already stopped.
  void stop() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    watches.close();
    dns.close();
    http.close();
    agent.close();
    log.close();
    timers.close();
  }
}
