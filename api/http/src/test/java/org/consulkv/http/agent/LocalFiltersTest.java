package org.consulkv.http.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class LocalFiltersTest {
  private static final Selectors<String> TEXT =
      Selectors.<String>builder().text("Name", text -> text).build();

  private final List<Runnable> tasks = new ArrayList<>();
  private final LocalFilters filters =
      new LocalFilters(tasks::add, new Account(1 << 20), new VirtualTime());

  @Test
  void evaluatesAFilterOnAnotherThread() {
    CompletableFuture<List<String>> selected = select("Name == a");
    assertThat(selected).isNotDone();
    tasks.forEach(Runnable::run);
    assertThat(selected).isCompletedWithValue(List.of("a"));
  }

  @Test
  void answersAtOnceWithoutAFilter() {
    assertThat(select("")).isCompletedWithValue(List.of("a", "b"));
  }

  private CompletableFuture<List<String>> select(String filter) {
    return filters
        .select(
            CallerId.ofAddress("10.0.0.1"),
            filter,
            text -> Filter.parse(text, TEXT),
            Listing.ofLocal(List.of("a", "b")))
        .thenApply(found -> found.stream().toList());
  }
}
