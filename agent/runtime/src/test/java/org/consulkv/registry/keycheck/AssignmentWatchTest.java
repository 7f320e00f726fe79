package org.consulkv.registry.keycheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class AssignmentWatchTest implements KeyCheckClient, AssignmentWatch.Listener {
  private final VirtualTime time = new VirtualTime();
  private int pages;
  private int lists;

  @Test
  void asksForTheListAgainAfterItsListenerThrew() {
    try (var watch = new AssignmentWatch(this, time, Backoff.fixed(Duration.ofMillis(200)), this)) {
      watch.start();
      time.advance(Duration.ofSeconds(1));
    }

    assertThat(lists).isOne();
  }

  @Override
  public CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from) {
    return lists > 0
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(new AssignmentPage(true, List.of(), "", 1));
  }

  @Override
  public CompletableFuture<Void> report(List<CheckResult> results) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void page(List<Assignment> checks, boolean first) {
    if (++pages == 1) {
      throw new IllegalStateException("a bug");
    }
  }

  @Override
  public boolean complete() {
    lists++;
    return false;
  }

  @Override
  public boolean needsRepetition() {
    return false;
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void restored() {}
}
