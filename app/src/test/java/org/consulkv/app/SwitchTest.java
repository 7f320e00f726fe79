package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Moves a datacenter of HashiCorp Consul to our servers and back, under load, with default deny,
/// TLS and a gossip key. `-Dswitch.keys=…` sets the number of keys.
@ProcessTier
class SwitchTest {
  private static final int KEYS = Integer.getInteger("switch.keys", 1000);
  private static final String OLD_TOKEN = "11111111-2222-3333-4444-555555555555";
  private static final String NEW_TOKEN = "66666666-7777-8888-9999-000000000000";
  private static final String GOSSIP_KEY = "cg8StVXbQJ0gPvMd9o7yrg==";
  private static final String STATUS = "/v1/operator/consul-clients?token=" + OLD_TOKEN;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder = Path.of("");

  private final List<ConsulAgent> old = new ArrayList<>();
  private final List<ConsulAgent> clients = new ArrayList<>();
  private final List<TestAgent> ours = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    Stream.concat(old.stream(), clients.stream()).forEach(ConsulAgent::close);
    for (TestAgent server : ours) {
      server.close();
    }
  }

  @Test
  void movesADatacenterUnderLoadAndBack() throws IOException, GeneralSecurityException {
    startDatacenter();
    String intention =
        old.getFirst()
            .answer(
                "POST",
                "/v1/connect/intentions",
                "{\"SourceName\": \"web\", \"DestinationName\": \"cache\", \"Action\": \"allow\"}")
            .replaceFirst("(?s)200.*\"(.{36})\".*", "$1");
    try (var load = new MoveLoad(clients)) {
      refusesWhatIsUnsafe();
      Duration _ = load.awaitProgress();

      String kill = "kill $(cat " + folder + "/$CONSUL_SERVER_NAME.pid)";
      assertThat(migrate("-keep-key", "-stop-command=" + kill))
          .startsWith("0 ")
          .contains("Switched: pause=", "Agents that have reconnected: 3 of 3");
      verify(load, "to consul-kv");
      await(() -> clients.getFirst().get("/v1/catalog/service/consul"), "(?!.*old-).*new-3.*");

      raisesAnAlarmForAnOldServer();
      worksBesideOurClientAgent();

      for (ConsulAgent server : old) {
        server.restart();
      }
      refusesEntriesThatConsulCannotHold();
      Duration _ = load.awaitProgress();
      assertThat(migrate("-back")).startsWith("0 ").contains("Switched back: pause=");
      for (TestAgent server : ours) {
        Await.until(() -> server.agent.ended().isDone());
        server.close();
      }
      verify(load, "back to Consul");
      await(() -> clients.getFirst().get("/v1/catalog/service/consul"), "200 (?!.*new-).*");
      await(() -> clients.getFirst().get("/v1/health/node/client-1"), ".*serfHealth.*");
      assertThat(clients.getFirst().get("/v1/connect/intentions")).contains(intention, "\"api\"");
      assertThat(clients.getFirst().get("/v1/connect/intentions/check?source=api&destination=db"))
          .isEqualTo("200 {\"Allowed\":true}");
    }
  }

  private void refusesWhatIsUnsafe() {
    await(() -> migrate("-dry-run"), "0 .*all checks passed.*");
    // The rehearsal leaves no data behind: the switch that follows has no -overwrite.
    assertThat(migrate("-stop-command=false"))
        .startsWith("1 ")
        .containsSubsequence("Rehearsed the copy", "The -stop-command failed");
    assertThat(
            ours.getFirst().put("/v1/operator/consul-clients?mode=serving&token=" + NEW_TOKEN, ""))
        .startsWith("409 Consul servers are alive");
    assertThat(consul("migrate", "switch", "-from=" + leader().api))
        .startsWith("1 ")
        .contains("-from lacks servers: old-");
    assertThat(migrate("-http-addr=" + leader().api))
        .startsWith("1 ")
        .contains("-http-addr must name a consul-kv server");
    assertThat(clients.getFirst().get("/v1/catalog/nodes"))
        .contains("old-1")
        .doesNotContain("new-");
  }

  private void refusesEntriesThatConsulCannotHold() {
    TestAgent server = ours.getFirst();
    String entry =
        """
        {"Kind": "service-intentions", "Name": "db", "Sources": [{"Name": "api", "Action": "allow"}]}
        """;
    assertThat(server.put("/v1/config?token=" + OLD_TOKEN, entry)).isEqualTo("200 true");
    assertThat(server.put("/v1/config?token=" + OLD_TOKEN, "{\"Kind\": \"mesh\"}"))
        .isEqualTo("200 true");
    await(() -> migrate("-back"), "1 .*Consul 1.7 cannot hold the configuration entry mesh/mesh.*");
    assertThat(server.get(STATUS)).contains("\"Mode\":\"serving\"").doesNotContain("paused");
    assertThat(consul("config", "delete", "-kind=mesh", "-name=mesh")).startsWith("0 ");
    await(() -> migrate("-back", "-dry-run"), "0 .*");
  }

  private ConsulAgent leader() {
    return old.stream()
        .filter(server -> server.get("/v1/agent/self").contains("\"state\":\"Leader\""))
        .findFirst()
        .orElseThrow();
  }

  private void raisesAnAlarmForAnOldServer() throws IOException {
    TestAgent server = ours.getFirst();
    assertThat(server.metric("members_conflicting_servers")).isZero();
    assertThat(migrate("-dry-run")).startsWith("0 ").contains("nothing was checked or changed");
    // Without its log, it has no outdated state with which it could disturb the load.
    String settings = common(OLD_TOKEN) + tls("server") + join(clients.getFirst().gossip);
    try (var _ =
        new ConsulAgent(folder, "stray", "127.0.0.1", OLD_TOKEN, settings + "server = true")) {
      await(() -> server.get(STATUS), ".*\"Conflicts\":\\[\"stray\"].*");
      assertThat(server.metric("members_conflicting_servers")).isOne();
      assertThat(consul("doctor", "-token=" + OLD_TOKEN)).contains("consul-server", "sees stray");
      assertThat(migrate()).startsWith("1 ").contains("alive in the pool: [stray]");
    }
    assertThat(migrate()).startsWith("0 ").contains("Removed stray", "Changed the gossip key");
    assertThat(server.get(STATUS)).contains("\"Conflicts\":[]");
  }

  private void worksBesideOurClientAgent() throws IOException {
    String token = "?token=" + OLD_TOKEN;
    TestAgent server = ours.getFirst();
    String key =
        server
            .get("/v1/operator/keyring" + token)
            .replaceFirst("(?s).*?\"Keys\":.\"(.*?)\".*", "$1");
    assertThat(key).isNotEqualTo(GOSSIP_KEY);
    String settings =
        own("own-client")
            + common(OLD_TOKEN).replace(GOSSIP_KEY, key)
            + tls("client")
            + join(clients.getFirst().gossip);
    try (var own = new TestAgent(false, settings)) {
      ConsulAgent theirs = clients.getLast();
      await(() -> theirs.get("/v1/health/node/own-client"), ".*passing.*");
      await(() -> theirs.put("/v1/event/fire/from-theirs", "b"), "200 .*");
      // This sets the clock of the new agent. The member through which it joined may have missed an
      // event, and a member ignores events with a time from before it joined.
      await(() -> own.get("/v1/event/list" + token), ".*from-theirs.*");
      await(() -> own.put("/v1/event/fire/from-ours" + token, "a"), "200 .*");
      await(() -> theirs.get("/v1/event/list"), "(?=.*from-ours).*from-theirs.*");
      await(() -> own.get("/v1/event/list" + token), "(?=.*from-ours).*from-theirs.*");
      await(() -> own.get("/v1/operator/keyring" + token), ".*\":7},.*\"NumNodes\":7.*");
      await(() -> theirs.get("/v1/coordinate/node/own-client"), "200 .*Vec.*");
      await(() -> own.get("/v1/coordinate/node/" + theirs.name + token), "200 .*Vec.*");
      assertThat(server.get(STATUS)).contains("\"OwnClients\":1");
      own.agent.leave().join();
    }
  }

  private void verify(MoveLoad load, String direction) {
    Duration pause = load.awaitProgress();
    System.out.printf(
        "%s with %d keys: writes paused for %d ms%n", direction, KEYS, pause.toMillis());
    List<String> written = List.copyOf(load.acknowledged);
    ConsulAgent agent = clients.getFirst();
    String keys = await(() -> agent.get("/v1/kv/load/?keys&consistent"), "200 .*");
    assertThat(written).isNotEmpty().allMatch(key -> keys.contains('"' + key + '"'));
    assertThat(await(() -> agent.get("/v1/kv/fill/?keys"), "200 .*").split(",", -1)).hasSize(KEYS);
    assertThat(await(() -> agent.get("/v1/kv/held"), "200 .*")).contains(load.sessions.getFirst());
    assertThat(load.violations).isEmpty();
    assertThat(clients).allMatch(ConsulAgent::isRunning);
  }

  private void startDatacenter() throws IOException, GeneralSecurityException {
    var authority = new TestCertificateAuthority(folder);
    authority.certify("server", "server.dc1.consul");
    authority.certify("client", "client.dc1.consul");
    String server = tls("server") + "server = true bootstrap_expect = 3\n";
    for (int i = 1; i <= 3; i++) {
      String join = old.isEmpty() ? "" : join(old.getFirst().gossip);
      String settings = common(OLD_TOKEN) + server + join + "performance { raft_multiplier = 3 }";
      old.add(new ConsulAgent(folder, "old-" + i, "127.0.0.1", OLD_TOKEN, settings));
    }
    String join = join(old.getFirst().gossip);
    for (int i = 1; i <= 3; i++) {
      String settings =
          common(NEW_TOKEN)
              + server
              + TestAgent.TELEMETRY
              // A server that is configured to serve beside Consul's goes to standby by itself.
              + "consul_clients { enabled = true standby = %s }".formatted(i > 1);
      ours.add(new TestAgent(false, own("new-" + i) + join + settings));
    }
    await(() -> old.getFirst().put("/v1/kv/ready", ""), "200 true");
    String service = "service { name = \"web\" port = 80 token = \"" + OLD_TOKEN + "\" }";
    for (int i = 1; i <= 3; i++) {
      String settings = common(OLD_TOKEN) + tls("client") + join + service;
      clients.add(new ConsulAgent(folder, "client-" + i, "127.0.36." + i, OLD_TOKEN, settings));
    }
    for (int from = 0; from < KEYS; from += 64) {
      String operations =
          IntStream.range(from, Math.min(KEYS, from + 64))
              .mapToObj(n ->
                  "{\"KV\":{\"Verb\":\"set\",\"Key\":\"fill/%d\",\"Value\":\"%s\"}}"
                      .formatted(n, "%0136d".formatted(n)))
              .collect(Collectors.joining(",", "[", "]"));
      assertThat(old.getFirst().put("/v1/txn", operations)).startsWith("200");
    }
    for (ConsulAgent client : clients) {
      await(() -> client.get("/v1/health/service/web?stale"), "(.*?serfHealth){3}.*");
    }
  }

  private String own(String name) {
    return "node_name = \"%s\" bind_addr = \"127.0.0.1\" data_dir = \"%s\"\n"
        .formatted(name, folder.resolve(name));
  }

  private static String common(String token) {
    return """
    encrypt = "%s" gossip_wan { probe_interval = "1s" probe_timeout = "500ms" }
    acl { enabled = true default_policy = "deny" tokens { master = "%s" agent = "%s" } }
    """
        .formatted(GOSSIP_KEY, token, OLD_TOKEN);
  }

  private String tls(String certificate) {
    return """
    ca_file = "%s/ca.pem" cert_file = "%1$s/%s.pem" key_file = "%1$s/%2$s-key.pem"
    verify_incoming_rpc = true verify_outgoing = true verify_server_hostname = true
    """
        .formatted(folder, certificate);
  }

  private static String join(String address) {
    return "retry_join = [\"" + address + "\"]\n";
  }

  /// Returns the first answer that matches.
  private static String await(Supplier<String> request, String pattern) {
    String[] last = {""};
    Await.until(
        Duration.ofSeconds(60),
        () -> {
          last[0] = request.get();
          return last[0].matches("(?s)" + pattern);
        },
        () -> pattern + ", but the last answer was " + last[0]);
    return last[0];
  }

  private String migrate(String... flags) {
    String from = old.stream().map(it -> it.api).collect(Collectors.joining(",", "-from=", ""));
    String output =
        consul(
            Stream.concat(Stream.of("migrate", "switch", "-timeout=60s", from), Stream.of(flags))
                .toArray(String[]::new));
    output.lines().filter(line -> line.contains("pause=")).forEach(System.out::println);
    return output;
  }

  /// The exit status and the output.
  private String consul(String... words) {
    var out = new ByteArrayOutputStream();
    Map<String, String> environment =
        Map.of(
            "CONSUL_HTTP_ADDR",
            "127.0.0.1:" + ours.getFirst().port,
            "CONSUL_HTTP_TOKEN",
            NEW_TOKEN,
            "CONSUL_FROM_TOKEN",
            OLD_TOKEN,
            "PATH",
            "/usr/bin:/bin");
    int status =
        Main.cli()
            .run(
                List.of(words),
                new Terminal(environment, new ByteArrayInputStream(new byte[0]), out, out));
    return status + " " + out.toString(UTF_8);
  }
}
