package org.consulkv.consensus.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CrashDetectorTest {
  private final RpcException reset = new RpcException(Reason.LOST, "reset");
  private final RpcException timedOut = new RpcException(Reason.UNREACHABLE, "timed out");
  private final RpcException refused =
      new RpcException(Reason.UNREACHABLE, "refused", new ConnectException());

  private final VirtualTime time = new VirtualTime();
  private final RpcMethods methods = new RpcMethods();
  private final List<CompletableFuture<Bytes>> calls = new ArrayList<>();
  private int reports;
  private final CrashDetector detector =
      new CrashDetector("self", (_, _, _, _) -> call(), time, time, () -> reports++);

  @BeforeEach
  void watch() {
    detector.registerMethods(methods);
    detector.watch(List.of("self", "other"));
    time.advance(Duration.ofMinutes(1));
  }

  @Test
  void makesOneCallWhileNothingHappens() {
    assertThat(calls).hasSize(1);
    assertThat(time.pending()).isZero();
  }

  @Test
  void reportsAServerWhoseConnectionsCloseAndWhosePortRefuses() {
    callOf("other").cancel(false);
    fail(reset);
    fail(reset); // accepted just before the port closed
    assertThat(reports).isZero();

    fail(refused);

    assertThat(reports).isEqualTo(1);
    assertThat(detector.hasCrashed("other")).isTrue();
  }

  @Test
  void waitsForTheEndOfTheOtherServersOwnConnection() {
    CompletableFuture<Bytes> incoming = callOf("other");
    fail(reset);
    fail(refused);
    assertThat(detector.hasCrashed("other")).isFalse();
    assertThat(reports).isZero();

    incoming.cancel(false);

    assertThat(reports).isEqualTo(1);
  }

  @Test
  void takesNeitherResetsNorTimeoutsForACrash() {
    fail(reset);
    fail(timedOut);
    fail(reset);

    assertThat(reports).isZero();
    assertThat(detector.hasCrashed("other")).isFalse();
  }

  @Test
  void forgetsTheCrashWhenThePortAcceptsAgain() {
    fail(refused);

    time.advance(Duration.ofSeconds(1));

    assertThat(detector.hasCrashed("other")).isFalse();
  }

  @Test
  void slowsDownWhileCallsKeepFailing() {
    for (int millis = 0; millis < 10_000; millis++) {
      calls.getLast().completeExceptionally(reset);
      time.advance(Duration.ofMillis(1));
    }

    assertThat(calls).hasSizeBetween(20, 32);
  }

  @Test
  void holdsOneCallOfEachVoterAndNoneOfOthers() {
    CompletableFuture<Bytes> first = callOf("other");
    CompletableFuture<Bytes> second = callOf("other");

    assertThat(first).isDone();
    assertThat(second).isNotDone();
    assertThatThrownBy(() -> callOf("stranger").join()).hasCauseInstanceOf(RpcException.class);
  }

  @Test
  void endsBothCallsOfARemovedServer() {
    CompletableFuture<Bytes> incoming = callOf("other");

    detector.watch(List.of("self"));
    time.advance(Duration.ofMinutes(1));

    assertThat(incoming).isDone();
    assertThat(calls).singleElement().matches(CompletableFuture::isCancelled);
    assertThat(reports).isZero();
  }

  private CompletableFuture<Bytes> call() {
    calls.add(new CompletableFuture<>());
    return calls.getLast();
  }

  /// Fails the open call, and leaves time for a quick retry.
  private void fail(RpcException failure) {
    assertThat(calls.getLast().completeExceptionally(failure)).isTrue();
    time.advance(Duration.ofMillis(5));
  }

  private CompletableFuture<Bytes> callOf(String id) {
    return methods.handler(CrashDetector.METHOD).orElseThrow().answer(Bytes.utf8(id));
  }
}
