package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.telemetry.metrics.AgentMetrics;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.telemetry.metrics.SampleMetric;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class RouteMetricsTest {
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics meters = new AgentMetrics(TelemetryConfig.DEFAULT, "", time, time);

  @Test
  void countsCatalogRequestsByEndpoint() {
    answer("/v1/catalog/service/");
    answer("/v1/catalog/service/");

    assertThat(meters.dump().counters())
        .filteredOn(counter -> !counter.name().contains("success"))
        .singleElement()
        .returns("consul.client.api.catalog_service_nodes", MetricsDump.Summary::name)
        .returns(2.0, MetricsDump.Summary::sum)
        .returns(Map.of("node", "web1"), MetricsDump.Summary::labels);
    assertThat(meters.dump().samples())
        .singleElement()
        .returns("consul.api.http", MetricsDump.Summary::name)
        .returns(2L, MetricsDump.Summary::count);
  }

  @Test
  void recordsOnlyTheDurationOfOtherRequests() {
    answer("/v1/kv/");

    assertThat(meters.dump().counters()).isEmpty();
    assertThat(meters.dump().samples()).hasSize(1);
  }

  @Test
  void countsSuccessesAndServerErrorsSeparately() {
    for (int status : new int[] {200, 200, 400, 500}) {
      answer(new Route("/v1/catalog/nodes"), status);
    }

    assertThat(meters.dump().counters())
        .extracting(counter -> counter.name() + "=" + counter.sum())
        .containsExactlyInAnyOrder(
            "consul.client.api.catalog_nodes=4.0",
            "consul.client.api.success.catalog_nodes=2.0",
            "consul.client.rpc.error.catalog_nodes=1.0");
  }

  @Test
  void recordsTheDurationUnderTheNameOfTheOperation() {
    answer(new Route("/v1/session/renew/").timedAs(SampleMetric.SESSION_RENEW), 200);

    assertThat(meters.dump().samples())
        .extracting(MetricsDump.Summary::name)
        .containsExactlyInAnyOrder("consul.api.http", "consul.session.renew");
  }

  @Test
  void countsErrorsOfServiceRequestsUnderBothNames() {
    answer(new Route("/v1/catalog/service/"), 500);

    assertThat(meters.dump().counters())
        .extracting(MetricsDump.Summary::name)
        .contains(
            "consul.client.api.error.catalog_service_nodes",
            "consul.client.rpc.error.catalog_service_nodes");
  }

  @Test
  void timesOnlySuccessfulAclWrites() {
    answer(new Route("/v1/acl/auth-method"), "PUT", 200);
    answer(new Route("/v1/acl/token/"), "DELETE", 200);
    answer(new Route("/v1/acl/login"), "POST", 200);
    answer(new Route("/v1/acl/role/"), "GET", 200);
    answer(new Route("/v1/acl/policy"), "PUT", 403);

    assertThat(meters.dump().samples())
        .extracting(MetricsDump.Summary::name)
        .containsOnly(
            "consul.api.http",
            "consul.acl.authmethod.upsert",
            "consul.acl.token.delete",
            "consul.acl.login");
  }

  private void answer(String path) {
    answer(new Route(path), 200);
  }

  private void answer(Route route, int status) {
    answer(route, "GET", status);
  }

  private void answer(Route route, String method, int status) {
    route.on(method, RouteGuard.NONE, call -> {});
    route.measure(meters, "web1");
    Objects.requireNonNull(route.method(method)).recorder().record(1_000_000, status);
  }
}
