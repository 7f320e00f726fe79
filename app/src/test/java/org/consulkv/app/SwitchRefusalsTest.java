package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.cli.command.Terminal;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The cases in which real agents of Consul must not be switched, or are reported afterwards.
@ProcessTier
class SwitchRefusalsTest {
  private static final String STATUS = "/v1/operator/consul-clients";
  private static final String REGISTER = "/v1/agent/service/register";
  private static final String GATEWAY =
      "{\"Name\": \"edge\", \"Kind\": \"mesh-gateway\", \"Port\": 8443}";
  private static final Pattern STOP = Pattern.compile("Stop (old-\\d) at");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder = Path.of("");

  private final List<ConsulAgent> agents = new ArrayList<>();

  @AfterEach
  void stop() {
    agents.forEach(ConsulAgent::close);
  }

  @Test
  void refusesAMeshGatewayAndGivesUpWhenAStoppedServerRunsAgain() throws IOException {
    List<ConsulAgent> old = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      String join = old.isEmpty() ? "" : join(old.getFirst().gossip);
      String settings = "server = true bootstrap_expect = 3 performance { raft_multiplier = 2 }\n";
      old.add(start("old-" + i, settings + join));
    }
    String join = join(old.getFirst().gossip);
    ConsulAgent client = start("client", join);
    String from = old.stream().map(it -> it.api).collect(Collectors.joining(",", "-from=", ""));
    try (var server = server(join)) {
      await(() -> client.put("/v1/kv/kept", "1"), "200 true");
      assertThat(client.put(REGISTER, GATEWAY)).startsWith("200");
      assertThat(await(() -> server.consul("migrate", "switch", from, "-dry-run"), "1 .*edge.*"))
          .contains("mesh gateways are not supported; stop and deregister them: edge on client");
      assertThat(client.put("/v1/agent/service/deregister/edge", "")).startsWith("200");
      assertThat(await(() -> server.consul("migrate", "switch", from, "-dry-run"), ".*passed.*"))
          .contains("4  1.7.3: tested with real agents");

      var out = new ByteArrayOutputStream();
      CompletableFuture<Integer> status = switchInBackground(server, from, out);
      ConsulAgent first = askedToStop(old, out, 1);
      first.close();
      ConsulAgent _ = askedToStop(old, out, 2);
      first.restart();

      assertThat(status.join()).isOne();
      assertThat(out.toString(UTF_8))
          .contains(first.name + " runs again")
          .doesNotContain("Switched:");
      assertThat(server.get(STATUS)).contains("{\"Mode\":\"standby\",\"Servers\"");
      await(() -> client.get("/v1/kv/kept?raw&consistent"), "200 1");
    }
  }

  @Test
  void explainsStandbyInANewDatacenterAndReportsALaterMeshGateway() throws IOException {
    try (var server = server("")) {
      ConsulAgent client = start("client", join("127.0.0.1:" + server.lanPort));
      assertThat(await(() -> server.consul("doctor"), ".*consul-standby.*"))
          .contains("agents without a server: 1", "mode=serving");
      assertThat(client.get("/v1/kv/a?stale")).contains("No known Consul servers");

      assertThat(server.put(STATUS + "?mode=serving", "")).startsWith("200");
      await(() -> client.put("/v1/kv/a", "1"), "200 true");
      assertThat(client.put(REGISTER, GATEWAY)).startsWith("200");

      await(() -> server.get(STATUS), ".*\"Unsupported\":\\[\\{\"Node\":\"client\",.*");
      assertThat(server.metric("members_unsupported_agents")).isOne();
      assertThat(await(() -> server.consul("doctor"), ".*consul-agent.*"))
          .contains("client: mesh gateways are not supported")
          .doesNotContain("consul-standby");
    }
  }

  private static CompletableFuture<Integer> switchInBackground(
      TestAgent server, String from, ByteArrayOutputStream out) {
    return CompletableFuture.supplyAsync(
        () ->
            Main.cli()
                .run(
                    List.of("migrate", "switch", from, "-timeout=60s"),
                    new Terminal(
                        Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + server.port),
                        new ByteArrayInputStream(new byte[0]),
                        out,
                        out)),
        Thread::startVirtualThread);
  }

  /// Waits for the command's request with this number, from 1.
  private static ConsulAgent askedToStop(
      List<ConsulAgent> old, ByteArrayOutputStream out, int number) {
    Matcher asked =
        STOP.matcher(await(() -> out.toString(UTF_8), "(.*Stop old-\\d at){" + number + "}.*"));
    String name = asked.results().toList().get(number - 1).group(1);
    return old.stream().filter(it -> it.name.equals(name)).findFirst().orElseThrow();
  }

  private ConsulAgent start(String name, String settings) throws IOException {
    agents.add(new ConsulAgent(folder, name, "127.0.0.1", "", settings));
    return agents.getLast();
  }

  private TestAgent server(String settings) throws IOException {
    return new TestAgent(
        false,
        """
        server = true bootstrap = true bind_addr = "127.0.0.1" data_dir = "%s/new"
        consul_clients { enabled = true } %s %s
        """
            .formatted(folder, TestAgent.TELEMETRY, settings));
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
}
