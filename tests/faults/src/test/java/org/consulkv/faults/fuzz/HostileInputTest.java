package org.consulkv.faults.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.consul.ConsulConnection;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.consul.RecordedCall;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Sends mutated messages to every port of a server with a small heap.
@FaultTier
class HostileInputTest {
  /// Connections per run.
  private static final int CONNECTIONS = 40;

  private static final Duration QUICK = Duration.ofMillis(50);
  private static final Pattern SUCCESS = Pattern.compile("HTTP/1\\.[01] [23]\\d\\d ");

  private static final String SMALL_HEAP = "-Xmx128m";
  private static final Bytes KEY = Bytes.utf8("0123456789abcdef");

  private static final Corpus CORPUS = Corpus.read();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path encryptedFolder;

  private static FuzzedNode node;

  private static FuzzedNode encrypted;

  @BeforeAll
  static void start() {
    node =
        new FuzzedNode(
            NodeSettings.alone(folder)
                .secured(false)
                .servingConsulAgents()
                .withJavaOptions(SMALL_HEAP));
    encrypted =
        new FuzzedNode(
            NodeSettings.alone(encryptedFolder)
                .secured(false)
                .with("encrypt", '"' + Base64.getEncoder().encodeToString(KEY.toArray()) + '"')
                .withJavaOptions(SMALL_HEAP));
  }

  @AfterAll
  static void stop() {
    node.close();
    encrypted.close();
  }

  @SeededTest(runs = 12)
  void answersAnyHttpRequestAndChangesNothingIfItIsRefused(Gen gen) {
    node.reset();
    String before = node.state();
    for (int i = 0; i < CONNECTIONS; i++) {
      HttpInput input = HttpInput.make(gen, CORPUS, node.ids());
      boolean succeeded = succeeds(input, input.delimited() ? TimeLimits.RESPONSE : QUICK);
      String after = node.state();
      if (!succeeded && !after.equals(before)) {
        assertNoChange(input, silence -> succeeds(input, silence), Duration.ofSeconds(1));
        after = node.state();
      }
      before = after;
    }
    node.assertHealthy();
  }

  private static boolean succeeds(HttpInput input, Duration silence) {
    Exchange exchange = Exchange.with(node.ports().http(), input.bytes(), silence, _ -> false);
    FuzzedNode.assertNoInternals(exchange.answer(), input);
    if (input.delimited()) {
      assertThat(exchange.closed()).as(() -> "answers " + input).isTrue();
    }
    return SUCCESS.matcher(exchange.answer()).find();
  }

  /// Repeats the request by itself, because an earlier one may have had a delayed effect. If it has
  /// an effect and its answer is late, it is repeated with a longer timeout.
  private static void assertNoChange(Object input, Predicate<Duration> succeeds, Duration silence) {
    node.reset();
    node.awaitStableState();
    String before = node.state();
    long startNanos = System.nanoTime();
    if (succeeds.test(silence)) {
      return;
    }
    boolean late = System.nanoTime() - startNanos >= silence.toNanos();
    String after = node.state();
    if (late && !after.equals(before) && !silence.equals(TimeLimits.RESPONSE)) {
      assertNoChange(input, succeeds, TimeLimits.RESPONSE);
    } else {
      assertThat(after).as(() -> "changed by the refused request " + input).isEqualTo(before);
    }
  }

  @SeededTest(runs = 12)
  void answersDnsAfterAnyQuery(Gen gen) {
    int port = node.ports().dns();
    List<Bytes> packets = Stream.generate(() -> DnsInput.message(gen, CORPUS)).limit(50).toList();
    List<String> answers =
        Exchange.datagrams(port, packets, DnsInput.last(), DnsInput::answersLast);
    FuzzedNode.assertNoInternals(
        answers.toString(), packets.stream().map(Exchange::printable).toList());
    for (int i = 0; i < 10; i++) {
      MessageBuilder stream = new MessageBuilder();
      for (int left = gen.below(5); left > 0; left--) {
        Bytes message = DnsInput.message(gen, CORPUS);
        stream.number(message.length(), 2).add(message);
      }
      stream.number(DnsInput.last().length(), 2).add(DnsInput.last());
      Bytes bytes = stream.toBytes();
      Exchange exchange = Exchange.with(port, bytes, TimeLimits.RESPONSE, DnsInput::answersLast);
      FuzzedNode.assertNoInternals(exchange.answer(), Exchange.printable(bytes));
      assertThat(exchange.closed() || DnsInput.answersLast(exchange.answer())).isTrue();
      Exchange.with(port, Mutation.bytes(gen, bytes), QUICK, DnsInput::answersLast);
    }
    node.assertHealthy();
  }

  @SeededTest(runs = 12)
  void survivesAnyGossip(Gen gen) {
    gossip(node, new GossipInput(gen, node.name(), Optional.empty()));
  }

  @SeededTest(runs = 12)
  void survivesAnyEncryptedGossip(Gen gen) {
    gossip(encrypted, new GossipInput(gen, encrypted.name(), Optional.of(KEY)));
  }

  private static void gossip(FuzzedNode to, GossipInput input) {
    int port = to.ports().serfLan();
    List<Bytes> packets = Stream.generate(input::packet).limit(50).toList();
    Exchange.datagrams(port, packets, input.last(), answer -> !answer.isEmpty());
    for (int i = 0; i < 10; i++) {
      Bytes stream = input.stream();
      Exchange exchange = Exchange.with(port, stream, QUICK, _ -> false);
      FuzzedNode.assertNoInternals(exchange.answer(), Exchange.printable(stream));
    }
    to.assertHealthy();
  }

  @SeededTest(runs = 12)
  void answersAnyRpcCallAndChangesNothingIfItIsRefused(Gen gen) {
    node.reset();
    String id = node.nodeId();
    String before = node.state();
    for (int i = 0; i < CONNECTIONS; i++) {
      CallInput input = CallInput.make(gen, CORPUS, node.ids(), id);
      boolean succeeded = succeeds(input, input.calls() >= 0 ? TimeLimits.RESPONSE : QUICK);
      String after = node.state();
      if (!succeeded && !after.equals(before)) {
        assertNoChange(input, silence -> succeeds(input, silence), Duration.ofSeconds(1));
        after = node.state();
      }
      before = after;
    }
    node.assertHealthy();
  }

  @SeededTest(runs = 4)
  void answersAnyCallOfAConsulAgentAndChangesNothingIfItIsRefused(Gen gen) {
    node.reset();
    String before = node.state();
    for (int i = 0; i < CONNECTIONS; i++) {
      RecordedCall call = ConsulInput.recorded(gen);
      JsonNode body = ConsulInput.body(gen, call.body());
      boolean succeeded = succeeds(call.method(), body);
      String after = node.state();
      if (!succeeded && !after.equals(before)) {
        assertNoChange(
            Exchange.printable(ConsulWire.call(call.method(), body)),
            _ -> succeeds(call.method(), body),
            TimeLimits.RESPONSE);
        after = node.state();
      }
      before = after;
    }
    node.assertHealthy();
  }

  private static boolean succeeds(String method, JsonNode body) {
    String input = method + " " + Exchange.printable(ConsulWire.encode(body));
    try (var agent = ConsulConnection.plaintext(node.ports().server(), ConsulWire.CALLS)) {
      String error = agent.call(method, body).error();
      FuzzedNode.assertNoInternals(error, input);
      assertThat(error).as(input).doesNotContain("internal error");
      return error.isEmpty();
    } catch (IOException e) {
      throw new AssertionError("no reply to " + input, e);
    }
  }

  @SeededTest(runs = 4)
  void survivesAnyBytesInConsulsProtocol(Gen gen) {
    node.reset();
    for (int i = 0; i < CONNECTIONS / 2; i++) {
      Bytes input = ConsulInput.connection(gen);
      Exchange exchange = Exchange.with(node.ports().server(), input, QUICK, _ -> false);
      FuzzedNode.assertNoInternals(exchange.answer(), Exchange.printable(input));
    }
    assertThat(succeeds("Status.Leader", ConsulWire.object("{}"))).isTrue();
    node.assertHealthy();
  }

  private static boolean succeeds(CallInput input, Duration silence) {
    Exchange exchange =
        Exchange.with(node.ports().server(), input.bytes(), silence, input::answered);
    FuzzedNode.assertNoInternals(exchange.answer(), input);
    if (input.calls() >= 0) {
      assertThat(input.answered(exchange.answer())).as(() -> "answers " + input).isTrue();
    }
    return CallInput.succeeded(exchange.answer())
        || (exchange.closed() && input.lostAnswer(exchange.answer()));
  }
}
