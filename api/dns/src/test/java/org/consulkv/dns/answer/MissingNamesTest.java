package org.consulkv.dns.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.View;
import org.junit.jupiter.api.Test;

class MissingNamesTest {
  @Test
  void sortsAListOnceAndOnAWorker() {
    var head = new View.Head(Position.NONE, 0, false, false);
    View<List<String>> list =
        View.of(new CatalogReads.NodeNames(), head, List.of(List.of("N2", "n1")));
    List<Runnable> tasks = new ArrayList<>();

    var first = MissingNames.namesOf(list, Function.identity(), tasks::add);
    var second = MissingNames.namesOf(list, Function.identity(), tasks::add);

    assertThat(first).isNotDone();
    assertThat(tasks).hasSize(1);
    tasks.getFirst().run();
    assertThat(second.resultNow()).containsExactly("n1", "n2");
  }
}
