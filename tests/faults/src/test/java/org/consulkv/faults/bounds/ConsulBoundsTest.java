package org.consulkv.faults.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.faults.consul.ConsulConnection;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/// Floods the server port in Consul's protocol, with the certificate of a client agent. Half of the
/// connections never read.
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 1, unit = TimeUnit.HOURS)
@FaultTier
class ConsulBoundsTest {
  private static final Duration FLOOD =
      Duration.ofMillis(
          Integer.getInteger("faults.flood_millis", LoadedServer.LONG ? 10_000 : 250));
  private static final int CONNECTIONS =
      Integer.getInteger("faults.connections", LoadedServer.LONG ? 32 : 4);
  private static final String SELECTED = System.getProperty("faults.attacks", ".*");
  private static final String READ =
      """
      node_prefix "" { policy = "read" }
      service_prefix "" { policy = "read" }
      key_prefix "" { policy = "read" }
      """;

  private LoadedServer server;
  private String reader;
  private String manager;

  private interface Transfer {
    void run() throws IOException;
  }

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
    server = new LoadedServer(NodeSettings.alone(folder).servingConsulAgents(), folder);
    reader = server.token(READ);
    manager =
        server
            .put("/v1/acl/token", "{\"Policies\":[{\"Name\":\"global-management\"}]}")
            .get("SecretID")
            .stringValue();
    for (int node = 0; node < 20; node++) {
      String operation =
          """
          {"Service":{"Verb":"set","Node":"load-%d","Service":{"ID":"m%%d","Service":"%s"}}}\
          """
              .formatted(node, ConsulAttack.SERVICE);
      server.put("/v1/txn", list(50, operation));
    }
    String source =
        "{\"Name\":\"s%d\",\"Action\":\"allow\",\"Description\":\"" + "a".repeat(400) + "\"}";
    server.put(
        "/v1/config",
        "{\"Kind\":\"service-intentions\",\"Name\":\"web\",\"Sources\":%s}"
            .formatted(list(900, source)));
  }

  private static String list(int count, String element) {
    return IntStream.range(0, count)
        .mapToObj(element::formatted)
        .collect(Collectors.joining(",", "[", "]"));
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @TestFactory
  Stream<DynamicTest> keepsAnsweringOthers() {
    List<ConsulAttack> selected =
        ConsulAttack.all(reader, manager).stream()
            .filter(attack -> attack.name().matches(SELECTED))
            .toList();
    return TimeSlice.ofThisRun()
        .sample(selected)
        .map(attack -> DynamicTest.dynamicTest(attack.name(), () -> withstand(attack)));
  }

  private void withstand(ConsulAttack attack) throws IOException, InterruptedException {
    if (!server.isRunning()) {
      server.restart();
      Await.until(this::answersAnAgent);
    }
    var _ = server.takeComplaint();
    int logged = server.node().log().length();

    flood(attack);

    Await.until(() -> !server.isRunning() || answersAnAgent());
    assertThat(server.isRunning()).as(server.node().tail()).isTrue();
    assertThat(server.takeComplaint()).isEmpty();
    assertThat(server.node().log().substring(logged)).doesNotContain("[ERROR]", "\tat ");
  }

  private void flood(ConsulAttack attack) throws IOException, InterruptedException {
    List<ConsulConnection> connections = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      try {
        while (connections.size() < CONNECTIONS) {
          connections.add(ConsulConnection.ofAgent(port(), attack.protocol()));
        }
        for (int i = 0; i < CONNECTIONS; i++) {
          ConsulConnection connection = connections.get(i);
          threads.execute(() -> untilClosed(() -> send(attack, connection)));
          if (i % 2 == 0) {
            threads.execute(
                () -> untilClosed(() -> connection.transferTo(OutputStream.nullOutputStream())));
          }
        }
        threads.shutdown();
        boolean _ = threads.awaitTermination(FLOOD.toMillis(), TimeUnit.MILLISECONDS);
        server.awaitBystander();
      } finally {
        for (ConsulConnection connection : connections) {
          connection.close();
        }
      }
    }
  }

  private static void send(ConsulAttack attack, ConsulConnection connection) throws IOException {
    for (int position = 0; position < Integer.MAX_VALUE; position++) {
      connection.send(attack.part().apply(position));
    }
  }

  private static void untilClosed(Transfer transfer) {
    try {
      transfer.run();
    } catch (IOException closed) {
      // Closed by the server, which may defend itself, or at the end of the flood.
    }
  }

  /// False while the calls of the flood still use the memory or the connections of this address.
  private boolean answersAnAgent() {
    try (var agent = ConsulConnection.ofAgent(port(), ConsulWire.CALLS)) {
      var request = ConsulWire.object("{'Key':'load/1'}").put("Token", reader);
      return agent.call("KVS.Get", request).body().path("Entries").size() == 1;
    } catch (IOException closed) {
      return false;
    }
  }

  private int port() {
    return server.node().settings().ports().server();
  }
}
