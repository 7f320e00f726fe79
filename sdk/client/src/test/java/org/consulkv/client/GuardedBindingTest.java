package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.client.KvOperation.put;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Changes the keys of a binding with the real command line, on three servers with TLS and ACLs.
/// Each token has only the permissions that the guides list.
@Timeout(120)
@ProcessTier
class GuardedBindingTest {
  private static final String KEY = "orders/config/max-items";
  private static final String NODES = " node_prefix \"\" { policy = \"read\" }";

  @TempDir Path directory;
  private final List<EmbeddedAgent> servers = new ArrayList<>();

  record Orders(int maxItems, String banner) {}

  @BeforeEach
  void start() throws IOException, GeneralSecurityException {
    Identity authority = Identity.selfSigned("authority", Identity.CA);
    Identity server = authority.issue("server", Identity.names("server.dc1.consul"));
    Path ca = Files.writeString(directory.resolve("ca.pem"), authority.certificatePem());
    Path pem =
        Files.writeString(
            directory.resolve("server.pem"), server.keyPem() + server.certificatePem());
    for (int i = 0; i < 3; i++) {
      String config =
          """
          node_name = "s%d" bootstrap = false bootstrap_expect = 3 retry_join = [%s]
          ports { http = -1, https = %d }
          tls {
            defaults { ca_file = "%s", cert_file = "%s", key_file = "%5$s", verify_outgoing = true }
            internal_rpc { verify_incoming = true, verify_server_hostname = true }
          }
          acl { enabled = true, default_policy = "deny", tokens { initial_management = "root" } }
          """
              .formatted(
                  i,
                  i == 0 ? "" : '"' + servers.get(0).joinAddress() + '"',
                  FreePort.next(),
                  ca,
                  pem);
      servers.add(
          EmbeddedAgent.builder().dataDirectory(directory.resolve("s" + i)).config(config).start());
    }
    try (ConsulClient root = client("root").build()) {
      Await.until(() -> !root.request("GET", "/v1/status/leader", "").strip().equals("\"\""));
      root.kv().transaction(put(KEY, "20"), put("orders/config/banner", "Welcome"));
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(EmbeddedAgent::close);
  }

  @Test
  void aGuardUndoesAMistypedValueAndTheDoctorNamesItsKey() throws Exception {
    String program = token("program", rules("write", "read"));
    String writer = token("writer", rules("read", "write"));
    String operator =
        token(
            "operator",
            """
            agent_prefix "" { policy = "read" } operator = "read"
            service_prefix "" { policy = "read" }
            """);
    var builder = client(program).stateDirectory(directory.resolve("state")).onError(_ -> {});

    try (ConsulClient consul = builder.build()) {
      ConfigBinding<Orders> orders = register(consul);

      assertThat(run(writer, "kv", "put", "-guard=orders", "-bake=1m", KEY, "hunter2"))
          .startsWith("exit 1")
          .contains("has refused the change: the value of " + KEY + " must be an integer")
          .contains("The change was undone");
      assertThat(consul.kv().getText(KEY)).contains("20");
      Await.until(() -> orders.problem().isEmpty());
      assertThat(run(operator, "doctor")).contains("config-refused", KEY).doesNotContain("hunter2");
      for (String path : List.of("/v1/health/service/orders", "/v1/activity")) {
        assertThat(consul.request("GET", path, "")).contains(KEY).doesNotContain("hunter2");
      }

      assertThat(changeBanner(writer, "Sale")).startsWith("exit 0");
      assertThat(orders.get()).isEqualTo(new Orders(20, "Sale"));
      assertThat(published(consul)).doesNotContain("Refused");

      assertThat(run(writer, "kv", "put", KEY, "many")).startsWith("exit 0");
      Await.until(() -> published(consul).contains("Refused"));
    }

    try (ConsulClient restarted = builder.build()) {
      ConfigBinding<Orders> orders = register(restarted);
      assertThat(orders.get()).isEqualTo(new Orders(20, "Sale"));

      assertThat(changeBanner(writer, "Later"))
          .as("the former keys are invalid too")
          .startsWith("exit 1")
          .contains(KEY, "The change was not undone");
      assertThat(run(writer, "kv", "put", "-guard=orders", "-bake=1s", KEY, "30"))
          .startsWith("exit 0");
      assertThat(orders.get()).isEqualTo(new Orders(30, "Later"));
    }
  }

  /// The TTL is so long that no regular heartbeat publishes anything.
  private static ConfigBinding<Orders> register(ConsulClient consul) {
    ConfigBinding<Orders> orders = consul.kv().configuration("orders/config/", Orders.class);
    var options =
        Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO);
    consul
        .services()
        .register(ServiceInstance.of("orders", "127.0.0.1", 1), options.withConfig(orders));
    Await.until(() -> !consul.services().healthy("orders").isEmpty());
    return orders;
  }

  private static String published(ConsulClient consul) {
    return consul.request("GET", "/v1/health/checks/orders", "");
  }

  private String changeBanner(String token, String text) throws IOException, InterruptedException {
    return run(token, "kv", "put", "-guard=orders", "-bake=1s", "orders/config/banner", text);
  }

  private static String rules(String service, String keys) {
    return "service \"orders\" { policy = \"%s\" } key_prefix \"orders/config/\" { policy = \"%s\" }"
        .formatted(service, keys);
  }

  private String token(String name, String rules) {
    try (ConsulClient root = client("root").build()) {
      root.request(
          "PUT",
          "/v1/acl/policy",
          JsonWriter.compact(Map.of("Name", name, "Rules", rules + NODES)));
      return root.request("PUT", "/v1/acl/token", "{\"Policies\": [{\"Name\": \"" + name + "\"}]}")
          .replaceFirst("(?s).*\"SecretID\": ?\"([^\"]+).*", "$1");
    }
  }

  private Map<String, String> variables(String token) {
    return Map.of(
        "CONSUL_HTTP_ADDR",
        servers.get(0).address().toString(),
        "CONSUL_CACERT",
        directory.resolve("ca.pem").toString(),
        "CONSUL_TLS_SERVER_NAME",
        "server.dc1.consul",
        "CONSUL_HTTP_TOKEN",
        token);
  }

  private ConsulClient.Builder client(String token) {
    return ConsulClient.builderFromEnvironment(variables(token));
  }

  /// Returns the exit status and the output of a command.
  private String run(String token, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("../../consul"));
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(variables(token));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return "exit " + process.waitFor() + "\n" + output;
  }
}
