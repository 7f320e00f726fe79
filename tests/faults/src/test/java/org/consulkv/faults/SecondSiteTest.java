package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.consulkv.faults.network.Link;
import org.consulkv.faults.network.Machine;
import org.consulkv.faults.network.Network;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.Ports;
import org.consulkv.faults.node.Shell;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.docs.IntegrationsGuide;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Follows `docs/guides/second-site.md` with one server at each site.
@FaultTier
class SecondSiteTest {
  private static final String PAGE = "docs/guides/second-site.md";
  private static final String APPLICATION =
      """
      key_prefix "app/" { policy = "write" }
      session "first" { policy = "write" }
      session "second" { policy = "write" }
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void thePromotedReplicaHasWhatItAppliedAndTheOldSiteReturnsOnlyAsItsReplica()
      throws IOException, GeneralSecurityException {
    try (Network network = Network.of(2);
        Node first = node("first", network.machines().getFirst());
        Node second = node("second", network.machines().getLast())) {
      var distant = Link.slow(Duration.ofMillis(50), Duration.ZERO);
      network.everywhere(distant);
      var _ = Shell.run(consul("secure", "init", "-server=" + address(first), file("").toString()));
      launch(first, first, second, false);
      launch(second, first, second, true);

      try (Client toFirst = https(first);
          Client toSecond = https(second)) {
        String management = Files.readString(file("management.token")).strip();
        Client operator = toFirst.withToken(() -> management);
        await(first, () -> operator.get("/v1/health/node/second"), it -> it.contains("passing"));
        String application = token(operator, "application", APPLICATION);
        String monitor = token(operator, "monitor", "operator = \"read\"");
        Client atFirst = toFirst.withToken(() -> application);
        Client atSecond = toSecond.withToken(() -> application);
        Client roles = toFirst.withToken(() -> monitor);
        awaitRole(roles, second, false);
        assertThat(
                Shell.run(
                    documented(
                        "list-peers -detailed",
                        second,
                        "-http-addr=https://" + address(first) + ":8501",
                        "-ca-file=" + file("ca.pem"),
                        "-token=" + monitor)))
            .containsPattern("second .* false .* \\d+ commits?");

        var written = new AtomicInteger();
        try (var load = new Repeater()) {
          for (int i = 0; i < 4; i++) {
            load.repeat(
                Duration.ofMillis(10),
                () -> ok(atFirst.put("/v1/kv/app/load/" + written.incrementAndGet(), "value")));
          }
          await(second, () -> atSecond.get("/v1/kv/app/load/200?stale"), _ -> true);
          network.cut(network.machines().getFirst(), network.machines().getLast());
          String later = "/v1/kv/app/load/" + (written.get() + 100) + "?consistent";
          await(first, () -> atFirst.get(later), _ -> true);
        }
        long lostToken = fencingToken(atFirst, first);
        List<String> applied = loadKeys(atSecond, "stale");
        assertThat(applied).hasSizeBetween(190, written.get() - 1);

        first.kill();
        var _ = second.terminate();
        assertThat(Shell.run(documented("raft recover", second))).contains("Nothing was changed");
        var _ = Shell.run(documented("-write", second));
        launch(second, first, second, false);
        await(second, () -> atSecond.put("/v1/kv/app/site", "second"), _ -> true);
        assertThat(loadKeys(atSecond, "consistent")).containsAll(applied);
        assertThat(fencingToken(atSecond, second)).isGreaterThan(lostToken);
        assertThat(toSecond.get("/v1/kv/app/site").reply().status()).isEqualTo(403);

        network.everywhere(distant);
        launch(first, first, second, false);
        Await.until(
            TimeLimits.HANG,
            () -> {
              // While it stops, it may forward a request, but never answers from its own data.
              if (atFirst.put("/v1/kv/app/late", "") instanceof Answer.Reply write
                  && write.status() == 200) {
                ok(atSecond.get("/v1/kv/app/late?consistent"));
              }
              if (atFirst.get("/v1/kv/app/site") instanceof Answer.Reply read) {
                assertThat(read.status()).as(first::tail).isNotEqualTo(404);
              }
              return !first.isRunning();
            },
            first::tail);
        assertThat(first.tail()).contains("recovered without this server");

        Path data = first.settings().dataDir();
        Files.move(data.resolve("raft"), data.resolve("outdated"));
        Files.delete(data.resolve("server_metadata.json"));
        launch(first, first, second, true);
        awaitRole(roles, first, false);
        var _ = first.terminate();
        launch(first, first, second, false);
        awaitRole(roles, first, true);
        var _ = second.terminate();
        launch(second, first, second, true);
        awaitRole(roles, second, false);
        await(first, () -> atFirst.get("/v1/kv/app/site?raw&consistent"), "second"::equals);
        assertThat(loadKeys(atFirst, "consistent")).containsAll(applied);
      }
    }
  }

  private Node node(String name, Machine machine) {
    return new Node(
        new NodeSettings(
            name,
            machine.host(),
            Ports.DEFAULT,
            folder.resolve(name),
            folder.resolve(name + ".log"),
            Map.of(
                "retry_interval", "\"1s\"",
                "autopilot", "{ server_stabilization_time = \"200ms\" }",
                "snapshot_agent",
                    "{ local_storage { path = \"" + folder.resolve(name + "-backups") + "\" } }"),
            Distribution.current(),
            ""));
  }

  /// Starts a server with the files of `secure init` and of the page.
  private void launch(Node node, Node first, Node second, boolean replica) throws IOException {
    String sites =
        IntegrationsGuide.file(PAGE, "/etc/consul.d/sites.hcl")
            .replaceAll("10\\.0\\.0\\.\\d", address(first))
            .replaceAll("10\\.1\\.0\\.\\d", address(second));
    node.launchWith(
        "-config-file=" + file("server.hcl"),
        "-secure-join=" + file("join-server.json"),
        "-hcl="
            + sites
            + (replica ? IntegrationsGuide.file(PAGE, "/etc/consul.d/replica.hcl") : ""));
  }

  /// The first command in the page's code blocks that contains the text, for this server.
  private static List<String> documented(String text, Node node, String... flags)
      throws IOException {
    String line =
        all("(?m)^ *(?:runuser -u consul -- )?consul (.*)$", IntegrationsGuide.read(PAGE)).stream()
            .filter(it -> it.contains(text))
            .findFirst()
            .orElseThrow()
            .replace("10.1.0.1", address(node))
            .replace("/opt/consul", node.settings().dataDir().toString());
    List<String> command = consul(line.split(" ", -1));
    command.addAll(List.of(flags));
    return command;
  }

  private static List<String> consul(String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addFirst(Distribution.current().program().toString());
    return command;
  }

  private Client https(Node node) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream pem = Files.newInputStream(file("ca.pem"))) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return new Client("https://" + address(node) + ":8501", context);
  }

  private static String token(Client operator, String name, String rules) {
    String text = rules.replace("\"", "\\\"").replace("\n", "\\n");
    ok(operator.put("/v1/acl/policy", "{\"Name\":\"" + name + "\",\"Rules\":\"" + text + "\"}"));
    String body = "{\"Policies\":[{\"Name\":\"" + name + "\"}]}";
    return field("SecretID", ok(operator.put("/v1/acl/token", body)));
  }

  private static long fencingToken(Client application, Node node) {
    String session =
        field("ID", await(node, () -> application.put("/v1/session/create", ""), _ -> true));
    assertThat(ok(application.put("/v1/kv/app/lock?acquire=" + session, ""))).contains("true");
    return Long.parseLong(field("Fence", ok(application.get("/v1/kv/app/lock?details"))));
  }

  private static List<String> loadKeys(Client application, String consistency) {
    return all("\"(app/[^\"]+)\"", ok(application.get("/v1/kv/app/load/?keys&" + consistency)));
  }

  private static void awaitRole(Client monitor, Node node, boolean voter) {
    var role =
        Pattern.compile("\"Node\":\"" + node.settings().name() + "\"[^}]*\"Voter\":" + voter);
    await(node, () -> monitor.get("/v1/operator/raft/configuration"), role.asPredicate());
  }

  /// Repeats a request until it succeeds with the expected body, and returns that.
  @CanIgnoreReturnValue
  private static String await(Node node, Supplier<Answer> request, Predicate<String> expected) {
    var last = new AtomicReference<Answer>(new Answer.NotSent("not yet"));
    Await.until(
        TimeLimits.HANG,
        () -> {
          assertThat(node.isRunning()).as(node::tail).isTrue();
          last.set(request.get());
          return last.get() instanceof Answer.Reply reply
              && reply.status() == 200
              && expected.test(reply.body());
        },
        () -> "another answer than " + last.get() + node.tail());
    return ok(last.get());
  }

  @CanIgnoreReturnValue
  private static String ok(Answer answer) {
    assertThat(answer.reply().status()).as(answer.reply().body()).isEqualTo(200);
    return answer.reply().body();
  }

  private static String field(String name, String json) {
    return all("\"" + name + "\":\"?([\\w-]+)", json).getFirst();
  }

  private static List<String> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
  }

  private static String address(Node node) {
    return node.settings().host().address();
  }

  private Path file(String name) {
    return folder.resolve("cluster").resolve(name);
  }
}
