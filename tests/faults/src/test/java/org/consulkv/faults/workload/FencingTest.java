package org.consulkv.faults.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.faults.kv.Kv.FencedWrite;
import org.consulkv.faults.kv.Outcome;
import org.junit.jupiter.api.Test;

class FencingTest {
  private final Observations observations = new Observations();

  private List<String> violations(Fencing.Write... writes) {
    Fencing.check("lock", List.of(writes), observations);
    return observations.violations();
  }

  private static Fencing.Write write(int holder, long lockIndex, long modifyIndex) {
    return new Fencing.Write(holder, new FencedWrite(lockIndex, modifyIndex));
  }

  @Test
  void acceptsSuccessiveHolders() {
    assertThat(violations(write(2, 2, 30), write(1, 1, 20), write(1, 1, 10))).isEmpty();
  }

  @Test
  void detectsTwoHoldersAtTheSameTime() {
    assertThat(violations(write(1, 1, 10), write(2, 1, 20))).hasSize(1);
  }

  @Test
  void detectsAWriteByAFormerHolder() {
    assertThat(violations(write(1, 1, 10), write(2, 2, 20), write(1, 1, 30))).hasSize(1);
  }

  @Test
  void detectsLostAndRestoredRegistrations() {
    PossibleValues registered = new PossibleValues();
    registered.recordWrite(Optional.of("a"), new Outcome.Done<>(true));
    PossibleValues unknown = new PossibleValues();
    unknown.recordWrite(Optional.of("b"), new Outcome.Unknown<>("no answer"));
    PossibleValues gone = new PossibleValues();
    gone.recordWrite(Optional.of("c"), new Outcome.Done<>(true));
    gone.recordWrite(Optional.empty(), new Outcome.Done<>(true));
    var nodes = Map.of("a", registered, "b", unknown, "c", gone);

    Registrations.compare(nodes, Set.of("a"), observations);
    Registrations.compare(nodes, Set.of("a", "b"), observations);
    assertThat(observations.violations()).isEmpty();

    Registrations.compare(nodes, Set.of("c"), observations);
    assertThat(observations.violations()).hasSize(2);
  }
}
