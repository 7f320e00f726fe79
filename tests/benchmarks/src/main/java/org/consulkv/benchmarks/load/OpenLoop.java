package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Generates calls at a fixed rate, whatever the responses are, as many independent callers do.
///
/// A call consists of up to four attempts. An attempt that has no response after a second closes
/// its connection. After any failure, the call waits for 100 ms, ignores `Retry-After`, and tries
/// the next agent. Calls come from 400 addresses in turn. Each address keeps its idle connections,
/// and opens another one when it has none.
///
/// All timeouts are equal and so are all pauses, so two queues in order of arrival replace timers.
///
/// Threading: confined to one thread.
final class OpenLoop implements AutoCloseable {
  private static final int ADDRESSES = 400;
  private static final int ATTEMPTS = 4;

  /// Below the ports that the kernel assigns.
  private static final int FIRST_PORT = 22_000;

  private static final int PORTS = 10_000;
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RETRY_PAUSE_NANOS = Duration.ofMillis(100).toNanos();
  private static final int PATIENT_CLIENTS = 64;

  /// Calls and retries that start between two looks at the sockets, so that a generator that is
  /// behind still reads its responses.
  private static final int BATCH = 256;

  private final Selector selector = Selector.open();
  private final ByteBuffer scratch = ByteBuffer.allocateDirect(1 << 16);
  private final Target target;
  private final List<InetAddress> sources = new ArrayList<>();
  private final int[] nextPorts = new int[ADDRESSES];

  /// By source address and agent.
  private final List<Deque<Slot>> idle = new ArrayList<>();

  private final Deque<Attempt> inFlight = new ArrayDeque<>();
  private final Deque<Retry> retries = new ArrayDeque<>();
  private final StormLog log;
  private boolean patient;
  private long patientAnswers;
  private long calls;
  private long attempts;

  /// @param requests returns the request of the attempt with this number
  /// @param keepAlive false for a new connection for each attempt
  record Target(
      List<InetSocketAddress> agents,
      CallerConnection.Opener opener,
      LongFunction<ByteBuffer> requests,
      boolean keepAlive) {}

  record Phase(double callsPerSecond, int seconds) {}

  private record Call(long number, long arrivalNanos, int failures) {}

  private record Retry(Call call, long dueNanos) {}

  private record Attempt(Call call, long number, long deadlineNanos, Slot slot) {}

  private static final class Slot {
    final CallerConnection connection;
    final Deque<Slot> pool;
    @Nullable Attempt attempt;

    Slot(CallerConnection connection, Deque<Slot> pool) {
      this.connection = connection;
      this.pool = pool;
    }
  }

  OpenLoop(Target target, StormLog log) throws IOException {
    this.target = target;
    this.log = log;
    for (int i = 0; i < ADDRESSES; i++) {
      byte[] address = {127, 1, (byte) (i / 200), (byte) (1 + i % 200)};
      sources.add(InetAddress.getByAddress(address));
      target.agents().forEach(_ -> idle.add(new ArrayDeque<>()));
    }
  }

  /// Runs 64 clients that wait for each response, and returns their successes per second.
  double runPatiently(Duration duration) throws IOException {
    patient = true;
    patientAnswers = 0;
    long endNanos = System.nanoTime() + duration.toNanos();
    for (int i = 0; i < PATIENT_CLIENTS; i++) {
      retries.add(new Retry(new Call(calls++, 0, 0), System.nanoTime()));
    }
    while (System.nanoTime() < endNanos) {
      startRetries();
      poll();
    }
    double rate = patientAnswers * 1e9 / duration.toNanos();
    while (!inFlight.isEmpty()) {
      poll();
    }
    retries.clear();
    patient = false;
    return rate;
  }

  /// Runs the phases without a pause, and then waits until all calls have ended.
  void run(List<Phase> phases) throws IOException {
    long startNanos = log.start();
    for (Phase phase : phases) {
      long count = Math.round(phase.callsPerSecond() * phase.seconds());
      for (long started = 0; started < count; poll()) {
        for (int i = 0; i < BATCH && started < count; i++, started++) {
          long dueNanos = startNanos + (long) (started * 1e9 / phase.callsPerSecond());
          if (dueNanos > System.nanoTime()) {
            break;
          }
          log.arrived(dueNanos);
          attempt(new Call(calls++, dueNanos, 0));
        }
        startRetries();
      }
      startNanos += Duration.ofSeconds(phase.seconds()).toNanos();
    }
    while (!inFlight.isEmpty() || !retries.isEmpty()) {
      startRetries();
      poll();
    }
  }

  private void startRetries() throws IOException {
    long now = System.nanoTime();
    for (int i = 0; i < BATCH * ATTEMPTS; i++) {
      if (retries.isEmpty() || retries.getFirst().dueNanos() > now) {
        return;
      }
      attempt(retries.removeFirst().call());
    }
  }

  private void attempt(Call call) throws IOException {
    int source = (int) (call.number() % ADDRESSES);
    int agent = (int) ((call.number() + call.failures()) % target.agents().size());
    Deque<Slot> pool = idle.get(source * target.agents().size() + agent);
    Slot slot = pool.pollLast();
    if (slot == null) {
      try {
        var connection =
            target.opener().open(selector, nextSource(source), target.agents().get(agent));
        slot = new Slot(connection, pool);
        connection.key.attach(slot);
      } catch (IOException e) {
        log.notSent(e);
        retry(call);
        return;
      }
    }
    long timeoutNanos = patient ? 60 * TIMEOUT_NANOS : TIMEOUT_NANOS;
    var attempt = new Attempt(call, ++attempts, System.nanoTime() + timeoutNanos, slot);
    slot.attempt = attempt;
    inFlight.add(attempt);
    try {
      slot.connection.send(target.requests().apply(attempt.number()));
    } catch (IOException e) {
      end(slot, StormLog.BROKEN);
    }
  }

  /// Chooses the port itself, because the kernel's search for a free one takes up to milliseconds.
  private InetSocketAddress nextSource(int source) {
    return new InetSocketAddress(sources.get(source), FIRST_PORT + nextPorts[source]++ % PORTS);
  }

  private void poll() throws IOException {
    try {
      selector.select(this::ready, 1);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    long now = System.nanoTime();
    while (!inFlight.isEmpty()) {
      Attempt oldest = inFlight.getFirst();
      if (oldest.equals(oldest.slot().attempt)) {
        if (oldest.deadlineNanos() > now) {
          break;
        }
        end(oldest.slot(), StormLog.TIMED_OUT);
      }
      inFlight.removeFirst();
    }
  }

  private void ready(SelectionKey key) {
    Slot slot = (Slot) key.attachment();
    int status;
    try {
      status = slot.connection.advance(scratch);
    } catch (IOException e) {
      status = StormLog.BROKEN;
    }
    try {
      if (status != CallerConnection.PENDING) {
        end(slot, status);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void end(Slot slot, int status) throws IOException {
    Attempt attempt = slot.attempt;
    slot.attempt = null;
    if (attempt == null) { // The agent has closed an idle connection.
      slot.pool.remove(slot);
      slot.connection.close();
      return;
    }
    if (status > 0 && target.keepAlive()) {
      slot.pool.add(slot);
    } else {
      slot.connection.close();
    }
    Call call = attempt.call();
    if (patient) {
      log.endedPatiently(attempt.number(), status);
    } else {
      log.ended(attempt.number(), status, call.arrivalNanos(), call.failures());
    }
    if (status != 200) {
      retry(call);
    } else if (patient) {
      patientAnswers++;
      retries.addFirst(new Retry(new Call(calls++, 0, 0), System.nanoTime()));
    }
  }

  private void retry(Call call) {
    if (patient || call.failures() + 1 < ATTEMPTS) {
      var next = new Call(call.number(), call.arrivalNanos(), call.failures() + 1);
      retries.add(new Retry(next, System.nanoTime() + RETRY_PAUSE_NANOS));
    }
  }

  @Override
  public void close() throws IOException {
    for (SelectionKey key : selector.keys()) {
      key.channel().close();
    }
    selector.close();
  }
}
