package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.junit.jupiter.api.Test;

class LazyRoutesTest {
  private final Routes initial = new Routes();
  private final Routes complete = new Routes();
  private int builds;
  private final LazyRoutes routes =
      new LazyRoutes(
          initial,
          () -> {
            builds++;
            return complete;
          });

  @Test
  void findsAnInitialRouteWithoutBuildingTheTable() {
    Route kv = initial.at("/v1/kv/");

    assertThat(routes.find("/v1/kv/a")).isSameAs(kv);
    assertThat(builds).isZero();
  }

  @Test
  void buildsTheTableOnceForOtherPaths() {
    Route txn = complete.at("/v1/txn");

    assertThat(routes.find("/v1/txn")).isSameAs(txn);
    assertThat(routes.find("/v1/unknown")).isNull();
    assertThat(builds).isOne();
  }
}
