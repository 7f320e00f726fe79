package org.consulkv.faults.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Attacks the open ports of a server with a heap of 256 MB while another client uses it.
@Isolated
@FaultTier
class ServerUnderAttackTest {

  private static final Duration ATTACK = Duration.ofSeconds(2);
  private static final int MIB = 1 << 20;

  /// Memory that caches and newly loaded classes may keep.
  private static final long MAX_GROWTH_BYTES = 8L * MIB;

  private static final int GOSSIP_STATE = 6;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void answersOtherClientsAndReleasesItsMemoryAfterwards() {
    NodeSettings settings = NodeSettings.alone(folder).secured(false).withJavaOptions("-Xmx256m");
    try (FuzzedNode node = new FuzzedNode(settings);
        MeasuredClient measuredClient = MeasuredClient.start(node)) {
      String value = "x".repeat(500_000);
      for (int i = 0; i < 100; i++) {
        assertThat(node.client().put("/v1/kv/large/" + i, value).reply().status()).isEqualTo(200);
      }
      node.assertHealthy();
      String state = node.state();
      long memoryBytes = liveBytes(node);
      List<String> answers = new ArrayList<>();
      int http = node.ports().http();

      int lan = node.ports().serfLan();
      try (Flood gossip = Flood.start(lan, 20, unfinishedState(), members(100))) {
        gossip.awaitEnd(ATTACK);
        answers.add(slowest("20 unfinished gossip streams", measuredClient));
        attack("reads of 50 MB", http, 4, largeRead(), measuredClient, answers);
        attack("expensive patterns", http, 8, patterns(), measuredClient, answers);
        attack("filters of 1 MB", http, 126, longFilter(), measuredClient, answers);
        attack("unfinished bodies of 2 MB", http, 128, unfinishedBody(), measuredClient, answers);
        attack("20,000 pipelined requests", http, 100, pipelined(), measuredClient, answers);
        attack("idle connections", node.ports().dns(), 6_000, Bytes.EMPTY, measuredClient, answers);
      }

      assertThat(answers).allMatch(String::isEmpty);
      node.assertHealthy();
      assertThat(node.state()).isEqualTo(state);
      Await.until(
          TimeLimits.HANG,
          () -> liveBytes(node) < memoryBytes + MAX_GROWTH_BYTES,
          () -> "uses as much memory as before, which was " + memoryBytes + " bytes");
    }
  }

  private static void attack(
      String name,
      int port,
      int connections,
      Bytes input,
      MeasuredClient measuredClient,
      List<String> answers) {
    try (Flood flood = Flood.start(port, connections, input)) {
      flood.awaitEnd(ATTACK);
      answers.add(slowest(flood.connections() + " connections with " + name, measuredClient));
    }
  }

  /// Returns an empty string if the other client was answered. Call it while the attack lasts, so
  /// that the end of the attack cannot be what unblocks that client.
  private static String slowest(String attack, MeasuredClient measuredClient) {
    measuredClient.ask();
    MeasuredClient.Answer slowest = measuredClient.takeSlowest();
    System.out.println("slowest response during " + attack + ": " + slowest);
    return slowest.time().compareTo(TimeLimits.BYSTANDER) < 0
        ? ""
        : "during " + attack + ": " + slowest;
  }

  private static Bytes largeRead() {
    return Bytes.utf8(get("/v1/kv/large/?recurse"));
  }

  private static Bytes patterns() {
    MessageBuilder all = new MessageBuilder();
    for (String filter :
        List.of(
            "Node matches \"((a{1000}){1000}){1000}\"",
            "Node matches \"(n*)*(n*)*(n*)*x\"",
            "Node matches \"" + "(".repeat(5_000) + "\"",
            "not ".repeat(5_000) + "Node == n1",
            "(".repeat(5_000) + "Node == n1" + ")".repeat(5_000))) {
      all.add(get("/v1/catalog/nodes?filter=" + URLEncoder.encode(filter, UTF_8)));
    }
    return all.toBytes();
  }

  private static Bytes longFilter() {
    return Bytes.utf8(get("/v1/catalog/nodes?filter=Node!=" + "x".repeat(MIB)));
  }

  /// A request whose last byte is missing.
  private static Bytes unfinishedBody() {
    String head = "PUT /v1/catalog/register HTTP/1.1\r\nHost: x\r\nContent-Length: ";
    return new MessageBuilder()
        .add(head + 2 * MIB + "\r\n\r\n")
        .add(Bytes.owning(new byte[2 * MIB - 1]))
        .toBytes();
  }

  private static Bytes pipelined() {
    return Bytes.utf8(get("/v1/kv/a").repeat(20_000));
  }

  private static String get(String target) {
    return "GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n";
  }

  /// The state of a pool of 240,000 members, of which only the first 20,000 are sent.
  private static Bytes unfinishedState() {
    MessageBuilder out = new MessageBuilder().number(GOSSIP_STATE, 1).number(0x83, 1);
    raw(out, "Join").number(0xc2, 1);
    raw(out, "Nodes").number(0xce, 1).number(240_000, 4);
    raw(out, "UserStateLen").number(0, 1);
    return out.add(members(20_000)).toBytes();
  }

  private static Bytes members(int count) {
    MessageBuilder member = new MessageBuilder().number(0x87, 1);
    raw(raw(member, "Addr"), "\177\0\0\1");
    raw(member, "Incarnation").number(1, 1);
    raw(raw(member, "Meta"), "");
    raw(raw(member, "Name"), "ghost");
    raw(member, "Port").number(9, 1);
    raw(member, "State").number(0, 1);
    raw(raw(member, "Vsn"), "\1\5\2\2\5\4");
    MessageBuilder all = new MessageBuilder();
    for (int i = 0; i < count; i++) {
      all.add(member.toBytes());
    }
    return all.toBytes();
  }

  private static MessageBuilder raw(MessageBuilder out, String text) {
    return out.number(0xa0 | text.length(), 1).add(text);
  }

  /// Total size of all live objects.
  private static long liveBytes(FuzzedNode node) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var command = new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.class_histogram");
    String histogram;
    try {
      Process process = command.redirectErrorStream(true).start();
      histogram = new String(process.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + jcmd, e);
    }
    String total = histogram.strip().lines().reduce("", (_, line) -> line);
    assertThat(total).startsWith("Total");
    return Long.parseLong(total.replaceAll(".*\\s", ""));
  }
}
