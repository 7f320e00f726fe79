package org.consulkv.alert;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.watch.Delivery;
import org.consulkv.watch.Outcome;
import org.jspecify.annotations.Nullable;

/// Reports once that this agent finds no leader. No agent can lock a shared watch then, and nothing
/// is added to the activity log, so each agent sends this notice by itself.
///
/// Threading: confined to one thread.
final class LeaderMonitor {
  /// Longer than an election after the loss of a machine, and a second one after a split vote.
  private static final Duration OUTAGE = Duration.ofSeconds(20);

  /// A single request may have failed only because this process was paused.
  private static final int MIN_POLLS = 3;

  private static final Duration POLL = Duration.ofSeconds(2);

  private final Transport transport;
  private final ClientClock clock;
  private final String node;
  private final AlertWatch.Host host;
  private final ReceiverPause pause;
  private Delivery delivery = Delivery.START;

  /// Those that found no leader, in a row.
  private int polls;

  private long sinceNanos;
  private Instant since = Instant.EPOCH;
  private boolean isReported;

  /// Repeated until the receiver accepts it, also after the outage.
  private @Nullable JsonObject notice;

  private String lastError = "";

  LeaderMonitor(Transport transport, String node, AlertWatch.Host host, ReceiverPause pause) {
    this.transport = transport;
    clock = transport.clock();
    this.node = node;
    this.host = host;
    this.pause = pause;
  }

  void run() throws InterruptedException {
    while (true) {
      clock.pause(POLL);
      poll();
      deliver();
    }
  }

  private void poll() {
    long startNanos = clock.nanos();
    Instant start = clock.now();
    if (findsLeader()) {
      polls = 0;
      isReported = false;
      return;
    }
    if (polls++ == 0) {
      sinceNanos = startNanos;
      since = start;
    }
    if (!isReported && polls >= MIN_POLLS && startNanos - sinceNanos >= OUTAGE.toNanos()) {
      isReported = true;
      notice = Notices.noLeader(node, since);
    }
  }

  /// A refusal for load says nothing about the leader.
  private boolean findsLeader() {
    Request request = WatchKeys.request(transport, "GET", "/v1/status/leader").param("stale", "");
    try {
      return !JsonObject.textOf(request.sendOk().json()).isEmpty();
    } catch (ClientError e) {
      return e.isRefusal();
    }
  }

  private void deliver() {
    if (notice == null || pause.remaining().isPositive()) {
      return;
    }
    List<JsonObject> waiting = List.of(notice);
    Outcome outcome = host.deliver(delivery.message(waiting), "0");
    Delivery.Step step = delivery.step(waiting, outcome);
    delivery = step.next();
    pause.begin(delivery);
    if (step.passed() > 0) {
      notice = null;
    }
    if (!outcome.isAccepted() && !outcome.error().equals(lastError)) {
      host.warn("failed to report that there is no leader", outcome.error());
    }
    lastError = outcome.error();
  }
}
