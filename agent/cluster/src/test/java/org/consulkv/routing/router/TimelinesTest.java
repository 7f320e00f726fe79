package org.consulkv.routing.router;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.routing.router.Timelines.Change;
import org.consulkv.server.engine.log.ReplicaStatus.Contact;
import org.consulkv.server.engine.view.Provenance;
import org.junit.jupiter.api.Test;

class TimelinesTest {
  private final Timelines timelines = new Timelines();
  private final List<Change> changes = new ArrayList<>();

  TimelinesTest() {
    timelines.onChange((_, change) -> changes.add(change));
  }

  private static Provenance state(long restoreIndex, long index) {
    return new Provenance(7, restoreIndex, index, 0, 0, 0, 0, new Contact(true, Duration.ZERO), 1);
  }

  private boolean answer(Provenance state, boolean isConfirmed) {
    return timelines.answered("", timelines.known(""), state, isConfirmed);
  }

  @Test
  void anEarlierStateCountsOnlyOnceTheLeaderHasConfirmedIt() {
    answer(state(1, 100), false);

    assertThat(answer(state(1, 50), false)).isTrue();
    assertThat(changes).isEmpty();

    Timelines.Known before = timelines.known("");
    timelines.answered("", before, state(1, 50), true);
    timelines.answered("", before, state(1, 50), true);
    assertThat(changes).containsExactly(Change.REWOUND);
    assertThat(answer(state(1, 51), false)).isFalse();
  }

  @Test
  void anAnswerThatAnotherHasOvertakenProvesNothing() {
    answer(state(1, 10), true);
    Timelines.Known before = timelines.known("");
    answer(state(1, 100), true);

    timelines.answered("", before, state(1, 50), true);

    assertThat(changes).isEmpty();
  }

  @Test
  void aRestoreThatWasUndoneCountsAtAnyIndex() {
    answer(state(1, 10), false);
    answer(state(20, 20), false);
    answer(state(1, 30), true);

    assertThat(changes).containsExactly(Change.REPLACED, Change.REWOUND);
  }

  @Test
  void comparesSavedAnswersToo() {
    timelines.remember("", state(1, 100));
    answer(state(1, 50), true);

    assertThat(changes).containsExactly(Change.REWOUND);
  }

  @Test
  void ignoresServersWithoutStateAndOtherClustersWithoutALeader() {
    answer(state(1, 100), false);
    answer(Provenance.NONE, true);
    answer(new Provenance(9, 1, 5, 0, 0, 0, 0, Contact.NONE, 1), false);

    assertThat(changes).isEmpty();
  }

  @Test
  void reportsEachFurtherServerProcessOnce() {
    for (long process : List.of(1L, 2L, 1L, 2L)) {
      answer(state(1, 100).withProcess(process), false);
    }

    assertThat(changes).containsExactly(Change.NEW_SERVER);
  }
}
