package org.consulkv.faults.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.SocketFactory;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.node.Credentials;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Sends mutated messages without a valid token or key to a secured server with a small heap. None
/// may change or reveal its data.
@FaultTier
class UnauthorizedInputTest {
  private static final Duration QUICK = Duration.ofMillis(50);
  private static final Corpus CORPUS = Corpus.read();
  private static final SocketFactory ANONYMOUS = Credentials.sockets(false);
  private static final SocketFactory CLIENT_AGENT = Credentials.sockets(true);
  private static final AtomicLong EVENT_TIME = new AtomicLong(1_000);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path folder;

  private static FuzzedNode node;

  @BeforeAll
  static void start() {
    node = new FuzzedNode(NodeSettings.alone(folder).secured(true).withJavaOptions("-Xmx128m"));
    // Waits for the agent's own writes, which would otherwise count as changes.
    assertThat(
            node.client()
                .put("/v1/agent/token/agent", "{\"Token\":\"" + Credentials.TOKEN + "\"}")
                .reply()
                .status())
        .isEqualTo(200);
    node.client().put("/v1/agent/service/register", "{\"Name\":\"local\"}").reply();
    Await.until(() -> node.client().get("/v1/catalog/services").reply().body().contains("local"));
    node.awaitStableState();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void assertNoEffect(String before, Exchange exchange, Object input) {
    FuzzedNode.assertNoInternals(exchange.answer(), input);
    // The roots for services are public; any other certificate would have been signed for the
    // caller.
    assertThat(exchange.answer().replace("\"RootCert\":\"-----BEGIN CERTIFICATE", ""))
        .as(() -> "the answer to " + input)
        .doesNotContain(
            FuzzedNode.CONFIDENTIAL, "enp6enp6enp6", Credentials.TOKEN, "BEGIN CERTIFICATE");
    assertThat(node.state()).as(() -> "the state after " + input).isEqualTo(before);
  }

  @SeededTest(runs = 4)
  void executesNoHttpRequestWithoutPermission(Gen gen) {
    String before = node.state();
    for (int i = 0; i < 40; i++) {
      HttpInput input = HttpInput.make(gen, CORPUS, node.ids());
      Exchange exchange =
          Exchange.with(
              node.ports().http(),
              input.bytes(),
              input.delimited() ? TimeLimits.RESPONSE : QUICK,
              _ -> false);
      assertThat(exchange.closed() || !input.delimited()).as(() -> "answers " + input).isTrue();
      assertNoEffect(before, exchange, input);
    }
    node.assertHealthy();
  }

  @SeededTest(runs = 3)
  void executesNothingWithoutACompleteHandshake(Gen gen) throws Exception {
    String before = node.state();
    String id = node.nodeId();
    Bytes hello = CallInput.clientHello();
    for (int i = 0; i < 8; i++) {
      Bytes calls = CallInput.make(gen, CORPUS, node.ids(), id).bytes();
      Exchange plain = Exchange.with(node.ports().server(), calls, QUICK, _ -> false);
      assertThat(plain.answer())
          .as("frames begin with 0, TLS alerts do not")
          .doesNotStartWith("\0");
      Bytes broken =
          gen.oneOf(hello, hello.slice(0, gen.below(hello.length())), Mutation.bytes(gen, hello))
              .concat(calls);
      assertNoEffect(
          before,
          Exchange.with(node.ports().server(), broken, QUICK, _ -> false),
          Exchange.printable(broken));
    }
    node.assertHealthy();
  }

  @SeededTest(runs = 3)
  void executesNoCallWithoutACertificateOrToken(Gen gen) {
    String before = node.state();
    String id = node.nodeId();
    for (int i = 0; i < 8; i++) {
      CallInput input = CallInput.make(gen, CORPUS, node.ids(), id);
      Duration silence = input.calls() >= 0 ? TimeLimits.RESPONSE : QUICK;
      Exchange anonymous =
          Exchange.with(
              ANONYMOUS, node.ports().server(), input.bytes(), silence, CallInput::stopped);
      Exchange agent =
          Exchange.with(
              CLIENT_AGENT, node.ports().server(), input.bytes(), silence, input::answered);
      if (input.calls() >= 0) {
        assertThat(CallInput.succeeded(anonymous.answer())).as(() -> "executes " + input).isFalse();
        assertThat(anonymous.closed() || CallInput.stopped(anonymous.answer()))
            .as(() -> "refuses " + input)
            .isTrue();
        assertThat(input.answered(agent.answer())).as(() -> "answers " + input).isTrue();
      }
      assertNoEffect(before, anonymous, input);
      assertNoEffect(before, agent, input);
    }
    node.assertHealthy();
  }

  @SeededTest(runs = 4)
  void ignoresGossipThatIsForgedTruncatedOrReplayed(Gen gen) {
    long time = EVENT_TIME.addAndGet(2);
    var member = new GossipInput(gen, node.name(), Optional.of(Credentials.GOSSIP_KEY));
    Bytes wrongKey = new MessageBuilder().number(gen.number(), 8).number(gen.number(), 8).toBytes();
    Bytes intercepted = member.event("forged", time);
    Bytes replayed = member.event("replayed" + time, time);
    List<Bytes> packets = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      packets.add(
          new GossipInput(
                  gen, node.name(), gen.onceIn(3) ? Optional.empty() : Optional.of(wrongKey))
              .event("forged", time));
      packets.add(intercepted.slice(0, gen.below(intercepted.length())));
      byte[] flipped = intercepted.toArray();
      flipped[1 + gen.below(flipped.length - 1)] ^= (byte) (1 << gen.below(8));
      packets.add(Bytes.owning(flipped));
      packets.add(replayed);
    }
    packets.add(member.event("last" + time, time + 1));

    Await.until(() -> {
      Exchange.datagrams(
          node.ports().serfLan(), packets, member.last(), answer -> !answer.isEmpty());
      return events().contains("last" + time);
    });

    assertThat(events()).doesNotContain("forged").containsOnlyOnce("replayed" + time);
    node.assertHealthy();
  }

  private static String events() {
    return node.client().get("/v1/event/list").reply().body();
  }
}
