package org.consulkv.faults.fuzz;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.seed.Gen;

/// A client that uses a server while others attack it, and measures its response times.
///
/// Threading: sends requests on its own thread; the methods are thread-safe.
final class MeasuredClient implements AutoCloseable {
  private static final String KEY = "/v1/kv/bystander";

  private final FuzzedNode node;
  private final Thread thread = Thread.ofPlatform().name("bystander").unstarted(this::run);
  private volatile boolean stopped;
  private Answer slowest = new Answer("none", Duration.ZERO);

  /// The time of a response, or the reason for a failure.
  record Answer(String what, Duration time) {}

  private MeasuredClient(FuzzedNode node) {
    this.node = node;
  }

  static MeasuredClient start(FuzzedNode node) {
    MeasuredClient measuredClient = new MeasuredClient(node);
    measuredClient.ask(); // warm-up: the first requests load classes on both sides
    measuredClient.takeSlowest();
    measuredClient.thread.start();
    return measuredClient;
  }

  private void run() {
    while (!stopped) {
      ask();
    }
  }

  /// Sends one request to each port, and waits for the responses.
  void ask() {
    Client client = node.client();
    // Writing the same value again does not change the state.
    measure(
        "write",
        () -> client.put(KEY, "value", TimeLimits.RESPONSE).reply().body().startsWith("true"));
    measure(
        "read", () -> client.get(KEY + "?raw", TimeLimits.RESPONSE).reply().body().equals("value"));
    Bytes question = DnsInput.last();
    Bytes framed = new MessageBuilder().number(question.length(), 2).add(question).toBytes();
    int dns = node.ports().dns();
    measure(
        "DNS over TCP",
        () ->
            DnsInput.answersLast(
                Exchange.with(dns, framed, TimeLimits.RESPONSE, DnsInput::answersLast).answer()));
    Bytes ping = new GossipInput(new Gen(0, 1), node.name(), Optional.empty()).last();
    int gossip = node.ports().serfLan();
    measure(
        "gossip",
        () -> !Exchange.datagrams(gossip, List.of(), ping, answer -> !answer.isEmpty()).isEmpty());
  }

  private interface Request {
    boolean isAnswered();
  }

  private void measure(String what, Request question) {
    long startNanos = System.nanoTime();
    String outcome = what;
    try {
      if (!question.isAnswered()) {
        outcome = what + ": wrong answer";
      }
    } catch (RuntimeException | AssertionError e) {
      outcome = what + ": " + e;
    }
    long nanos = System.nanoTime() - startNanos;
    // A failure counts as a response that has reached the limit.
    add(new Answer(outcome, outcome.equals(what) ? Duration.ofNanos(nanos) : TimeLimits.BYSTANDER));
  }

  private synchronized void add(Answer answer) {
    if (answer.time().compareTo(slowest.time()) > 0) {
      slowest = answer;
    }
  }

  /// Returns and resets the slowest response.
  synchronized Answer takeSlowest() {
    Answer taken = slowest;
    slowest = new Answer("none", Duration.ZERO);
    return taken;
  }

  @Override
  public void close() {
    stopped = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
