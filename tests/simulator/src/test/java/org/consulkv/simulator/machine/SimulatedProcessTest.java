package org.consulkv.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.listener.Response;
import org.consulkv.limits.memory.OutputBudget;
import org.junit.jupiter.api.Test;

class SimulatedProcessTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final World world = new World(1);
  private final SimulatedProcess process = world.network().addHost("host").start("process");
  private final List<String> events = new ArrayList<>();

  @Test
  void runsOtherEventsWhileACoroutineWaits() {
    var answer = new CompletableFuture<String>();
    process.spawn(() -> events.add(answer.join()));
    process.after(SECOND, () -> answer.complete("answer"));

    assertThat(run()).isEmpty();
    assertThat(events).containsExactly("answer");
  }

  @Test
  void runsTheEventsOfAPauseInOrderAtItsEnd() {
    process.pause(Duration.ofSeconds(3));
    process.after(Duration.ofSeconds(2), () -> events.add("second at " + world.nowNanos()));
    process.after(SECOND, () -> events.add("first"));

    assertThat(run()).isEmpty();
    assertThat(events).containsExactly("first", "second at 3000000000");
  }

  @Test
  void dropsItsEventsWhenItIsKilled() {
    process.after(SECOND, () -> events.add("late"));
    process.kill();

    assertThat(run()).isEmpty();
    assertThat(events).isEmpty();
  }

  @Test
  void failsTheSimulationWithTheExceptionOfACoroutine() {
    var bug = new IllegalStateException();
    process.spawn(() -> {
      throw bug;
    });

    assertThat(run()).containsSame(bug);
  }

  @Test
  void failsTheSimulationIfARealThreadSchedulesAnEvent() {
    process.execute(() ->
        CompletableFuture.runAsync(() -> process.execute(() -> {}), Thread::startVirtualThread)
            .join());

    assertThat(run().orElseThrow()).hasMessageContaining("a thread outside the simulation");
  }

  @Test
  void writesALongBodyInOneEventHoweverLongThatTakes() {
    byte[] piece = new byte[1 << 20];
    Response.LongBody slow =
        out -> {
          long startNanos = System.nanoTime();
          do {
            out.write(piece);
          } while (System.nanoTime() - startNanos < Duration.ofMillis(20).toNanos());
          out.write(piece);
          events.add("written");
        };
    process.spawn(() -> {
      process.execute(() -> events.add("next event"));
      try {
        Response.of(200)
            .longBody(slow, new OutputBudget.Shared(piece, 0))
            .sendBody(OutputStream.nullOutputStream(), Response.Framing.NONE);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });

    assertThat(run()).isEmpty();
    assertThat(events).containsExactly("written", "next event");
  }

  private Optional<Throwable> run() {
    var end = new CompletableFuture<Boolean>();
    world.scheduler().after(Duration.ofMinutes(1).toNanos(), () -> end.complete(true));
    return world.scheduler().runUntil(end::isDone);
  }
}
