package org.consulkv.membership.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

class UserEventsTest {
  private final AtomicLong lamportTime = new AtomicLong(1);
  private final UserEvents events =
      new UserEvents(
          "node1",
          () -> Map.of("web", List.of("v1")),
          new SeededRandomSource(1),
          this::loopBack,
          Runnable::run);

  @Test
  void listsTheOldestEventFirst() {
    fire("a");
    fire("b");
    assertThat(events.list("")).extracting(UserEvent::name).containsExactly("a", "b");
    assertThat(events.list("")).extracting(UserEvent::lamportTime).containsExactly(2L, 3L);
    assertThat(events.list("b")).extracting(UserEvent::name).containsExactly("b");
    assertThat(events.list("B")).isEmpty();
  }

  @Test
  void keepsTheLatest256Events() {
    for (int i = 0; i < 270; i++) {
      fire("e" + i);
    }
    assertThat(events.list("")).hasSize(256);
    assertThat(events.list("").getFirst().name()).isEqualTo("e14");
  }

  @Test
  void identifiesAListByItsLastEvent() {
    assertThat(UserEvents.index(events.list(""))).isEqualTo(1);
    UserEvent first = fire("a");
    assertThat(UserEvents.index(events.list(""))).isEqualTo(first.index());
    UserEvent second = fire("b");
    assertThat(UserEvents.index(events.list(""))).isEqualTo(second.index());
    assertThat(UserEvents.index(events.list("a"))).isEqualTo(first.index());
    UUID known = UUID.fromString("4f8e3a5c-8d1b-4f3e-9c2a-1d2e3f4a5b6c");
    assertThat(new UserEvent(known, "a", Bytes.EMPTY, "", "", "", 0).index())
        .isEqualTo(0x4f8e3a5c8d1b4f3eL ^ 0x9c2a1d2e3f4a5b6cL);
  }

  @Test
  void rejectsFiltersThatWouldExhaustMemory() {
    assertThatThrownBy(() -> receives("((a{1000}){1000}){1000}", "", ""))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("Invalid node filter: error parsing regexp: invalid repeat count");
  }

  @Test
  void receivesEventsWithMatchingFilters() {
    assertThat(receives("^node1$", "", "")).isTrue();
    assertThat(receives("node2", "", "")).isFalse();
    assertThat(receives("", "we", "")).isTrue();
    assertThat(receives("", "db", "")).isFalse();
    assertThat(receives("", "web", "v1")).isTrue();
    assertThat(receives("", "web", "v2")).isFalse();
  }

  @Test
  void rejectsMalformedFilters() {
    assertThatThrownBy(() -> events.fire("a", Bytes.EMPTY, "((", "", ""))
        .isInstanceOf(ApiException.class)
        .hasMessage("Invalid node filter: error parsing regexp: missing closing ): `((`");
    assertThatThrownBy(() -> events.fire("a", Bytes.EMPTY, "", "", "v1"))
        .hasMessage("Cannot provide tag filter without service filter");
  }

  @Test
  void notifiesListenersUntilTheyAreRemoved() {
    int[] notified = {0};
    Runnable listener = () -> notified[0]++;
    events.addListener(listener);
    fire("a");
    events.removeListener(listener);
    fire("b");
    assertThat(notified[0]).isEqualTo(1);
  }

  private UserEvent fire(String name) {
    return events.fire(name, Bytes.EMPTY, "", "", "").join();
  }

  private boolean receives(String node, String service, String tag) {
    int before = events.list("").size();
    events.fire("a", Bytes.EMPTY, node, service, tag).join();
    return events.list("").size() > before;
  }

  /// Delivers an event as a pool of one member does.
  private CompletableFuture<Void> loopBack(UserEvent event) {
    events.receive(
        new UserEvent(
            event.id(),
            event.name(),
            event.payload(),
            event.nodeFilter(),
            event.serviceFilter(),
            event.tagFilter(),
            lamportTime.incrementAndGet()));
    return CompletableFuture.completedFuture(null);
  }
}
