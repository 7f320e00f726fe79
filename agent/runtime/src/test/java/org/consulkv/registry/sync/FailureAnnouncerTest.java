package org.consulkv.registry.sync;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.discovery.unwritten.FailureIds;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class FailureAnnouncerTest {
  private static final Bytes FROM_ZERO = Bytes.owning(new byte[Long.BYTES]);

  private final VirtualTime time = new VirtualTime();
  private final Set<Long> unwritten = new HashSet<>();
  private final List<String> tags = new ArrayList<>();
  private final List<Long> syncNanos = new ArrayList<>();
  private final FailureAnnouncer announcer =
      new FailureAnnouncer(
          () -> unwritten.stream().mapToLong(id -> id),
          tags::add,
          () -> syncNanos.add(time.nanos()),
          time,
          new SeededRandomSource(1));

  FailureAnnouncerTest() {
    announcer.start();
  }

  @Test
  void setsNoTagForFailuresThatAreWrittenSoon() {
    for (long id = 0; id < 20; id++) {
      unwritten.add(id);
      time.advance(ofSeconds(4));
      unwritten.clear();
    }
    assertThat(tags).isEmpty();
  }

  @Test
  void changesTheTagOnlyForFurtherFailuresAndRemovesItAfterTheLast() {
    unwritten.add(1L);
    time.advance(ofMinutes(1));
    unwritten.add(2L);
    time.advance(ofMinutes(1));
    unwritten.remove(1L);
    time.advance(ofMinutes(1));
    unwritten.clear();
    time.advance(ofMinutes(1));
    assertThat(tags).hasSize(3).doesNotHaveDuplicates().endsWith("");
  }

  @Test
  void omitsARecoveredCheckAtOnceAndAnnouncesItsNextFailure() {
    unwritten.add(1L);
    time.advance(ofSeconds(11));
    unwritten.clear();
    assertThat(announcer.answer(FROM_ZERO)).isEqualTo(Bytes.EMPTY);

    unwritten.add(1L);
    time.advance(ofSeconds(10));
    assertThat(tags).hasSize(2).doesNotHaveDuplicates().doesNotContain("");
  }

  @Test
  void syncsWhenTheLeaderCanNoLongerUseItsAnswer() {
    unwritten.add(1L);
    time.advance(ofSeconds(14));
    assertThat(announcer.answer(FROM_ZERO).length()).isEqualTo(Long.BYTES);
    long expiryNanos = time.nanos() + FailureIds.ANSWER_TIMEOUT.toNanos();
    unwritten.clear();

    time.advance(ofMinutes(1));
    assertThat(syncNanos).hasSize(2);
    assertThat(syncNanos.getLast()).isGreaterThan(expiryNanos);
  }
}
