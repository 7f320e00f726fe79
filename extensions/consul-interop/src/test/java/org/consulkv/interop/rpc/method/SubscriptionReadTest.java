package org.consulkv.interop.rpc.method;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.View;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.junit.jupiter.api.Test;

class SubscriptionReadTest {
  private static final int THRESHOLD_PERCENT = 50;

  private final View<Health> view =
      View.of(new ServiceSubject("web"), head(10), List.of()).replacedBy(head(20), List.of());

  private static View.Head head(long index) {
    return new View.Head(new Position(1, 0, index, THRESHOLD_PERCENT), 1, false, false);
  }

  @Test
  void continuesTheViewOfAServiceWithAHealthThreshold() {
    assertThat(view.changesSince(SubscriptionRead.base(view, new Position(1, 0, 10)))).isPresent();
  }

  @Test
  void sharesOneResultAmongAllUnknownPositions() {
    assertThat(SubscriptionRead.base(view, new Position(1, 0, 11))).isEqualTo(Position.NONE);
    assertThat(SubscriptionRead.base(view, new Position(2, 0, 10))).isEqualTo(Position.NONE);
  }
}
