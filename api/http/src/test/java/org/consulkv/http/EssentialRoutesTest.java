package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.http.route.Route;
import org.junit.jupiter.api.Test;

class EssentialRoutesTest {
  @Test
  void areThoseThatTheReferenceNames() {
    try (RunningApi api = new RunningApi()) {
      assertThat(HttpServer.api(api.agent).routes().all())
          .allSatisfy(route -> {
            String path = route.path();
            assertThat(route.has(Route.Trait.FOR_OPERATORS))
                .as(path)
                .isEqualTo(path.matches("/v1/(operator|status)/.*"));
            assertThat(route.has(Route.Trait.HEARTBEAT))
                .as(path)
                .isEqualTo(path.matches("/v1/(session/renew|kv-renew|kv-heartbeat)/"));
          });
    }
  }
}
