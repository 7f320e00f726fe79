package org.consulkv.server.discovery.overview;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;

class HealthSummaryTest {
  private final Store catalog = new Store();

  @Test
  void countsTheChecksOfASidecarForItsInstance() {
    register(1, Service.of("n", "web-1", "web", 1), Check.PASSING, "");
    register(1, Service.of("n", "web-2", "web", 1), Check.PASSING, "");
    register(1, proxy("web", "web-1"), Check.CRITICAL, "");

    assertThat(summary(Authorizer.UNRESTRICTED))
        .contains("\"Passing\":1,\"Warning\":0,\"Critical\":1", "\"Sidecars\":[\"proxy\"]")
        .doesNotContain("\"Name\":\"proxy\"");
  }

  @Test
  void findsTheInstanceOfASidecarThatNamesOnlyTheService() {
    register(1, Service.of("n", "web-1", "web", 1), Check.PASSING, "");
    register(1, proxy("web", ""), Check.PASSING, "");

    assertThat(summary(Authorizer.UNRESTRICTED)).contains("\"Sidecars\":[\"proxy\"]");
  }

  @Test
  void listsAProxyWithoutItsInstanceAsAService() {
    register(1, Service.of("n", "web-1", "web", 1), Check.PASSING, "");
    register(1, proxy("db", "web-1"), Check.CRITICAL, "");

    assertThat(summary(Authorizer.UNRESTRICTED))
        .contains("\"Name\":\"proxy\"")
        .doesNotContain("Sidecars");
  }

  @Test
  void tellsMaintenanceFromFailure() {
    register(1, Service.of("n", "web-1", "web", 1), Check.CRITICAL, "");
    register(1, Optional.empty(), Check.of("n", Check.NODE_MAINTENANCE, "m", Check.CRITICAL));

    assertThat(summary(Authorizer.UNRESTRICTED)).contains("\"Critical\":0,\"Maintenance\":1");
  }

  @Test
  void keepsBothEndsOfALongOutput() {
    register(1, Service.of("n", "a", "a", 1), Check.CRITICAL, "start" + "x".repeat(3000) + "cause");

    assertThat(summary(Authorizer.UNRESTRICTED))
        .containsPattern("\"startx{507}…x{507}cause\",\"OutputShortened\":true,\"Since");
  }

  @Test
  void listsFailuresAndRecoveriesButNoHealthyStart() {
    Service web = Service.of("n", "web", "web", 1);
    register(1000, web, Check.PASSING, "");
    register(2000, web, Check.CRITICAL, "");
    register(3000, web, Check.PASSING, "");

    assertThat(LatestChanges.of(catalog.snapshot(), Authorizer.UNRESTRICTED).changes())
        .extracting(change -> change.to().timeMillis())
        .containsExactly(3000L, 2000L);
    assertThat(summary(Authorizer.UNRESTRICTED))
        .contains("\"Previous\":\"critical\",\"PreviousTime\":\"1970-01-01T00:00:02Z\"");
  }

  @Test
  void keepsOnlyTheLatestChanges() {
    for (int at = 1; at <= LatestChanges.LIMIT + 5; at++) {
      assertThat(LatestChanges.of(catalog.snapshot(), Authorizer.UNRESTRICTED).truncated())
          .isEqualTo(at > LatestChanges.LIMIT + 1);
      register(at, Service.of("n", "s" + at, "s", 1), Check.WARNING, "");
    }

    var changes = LatestChanges.of(catalog.snapshot(), Authorizer.UNRESTRICTED).changes();
    assertThat(changes).hasSize(LatestChanges.LIMIT);
    assertThat(changes.getLast().to().timeMillis()).isEqualTo(6);
  }

  @Test
  void hidesTheChangesAndSidecarsThatTheCallerMayNotRead() {
    register(1, Service.of("n", "web", "web", 1), Check.WARNING, "visible");
    register(1, proxy("web", "web"), Check.CRITICAL, "secret");

    assertThat(summary(reading("n", "web"))).contains("visible").doesNotContain("secret", "proxy");
    assertThat(summary(reading("other", "web"))).doesNotContain("visible");
  }

  private static Authorizer reading(String node, String service) {
    return Authorizer.of(
        List.of(
            new Rule(Resource.NODE, node, false, Access.READ),
            new Rule(Resource.SERVICE, service, false, Access.READ)),
        false);
  }

  private static Service proxy(String service, String id) {
    var proxy = new Proxy(service, id, "", 0, "", "", 0, false, "", "", "", List.of());
    return Service.of("n", "proxy", "proxy", 2).toBuilder()
        .kind(Service.PROXY)
        .mesh(new MeshSettings(false, proxy))
        .build();
  }

  private void register(long millis, Service service, String status, String output) {
    String id = service.id();
    var none = Check.Definition.NONE;
    register(
        millis,
        Optional.of(service),
        new Check("n", id, "c", status, "", output, id, "", null, "", "", "", 0, none, 0, 0));
  }

  private void register(long millis, Optional<Service> service, Check check) {
    Node node = new Node("", "n", "10.0.0.1", "", null, null, 0, 0);
    var register = new Register(node, false, service, List.of(check));
    catalog.apply(
        List.of(CommandCodec.encode(new Command.Stamped(register, new Stamp(millis, "", null)))));
  }

  private String summary(Authorizer caller) {
    return new String(
        HealthSummary.JSON.bytes(new HealthSummary(catalog.snapshot(), caller)), UTF_8);
  }

  @Test
  void hasTheLoggedTimeOfAFailureUnlessItIsUnknown() {
    assertThat(summaryOfAFailureAt(1000)).contains("\"Since\":\"1970-01-01T00:00:01Z\"");
    assertThat(summaryOfAFailureAt(0)).contains("critical").doesNotContain("Since");
  }

  private static String summaryOfAFailureAt(long millis) {
    Store store = new Store();
    Node node = new Node("", "n", "10.0.0.1", "", null, null, 0, 0);
    var register =
        new Register(
            node, false, Optional.empty(), List.of(Check.of("n", "c", "c", Check.CRITICAL)));
    store.apply(
        List.of(CommandCodec.encode(new Command.Stamped(register, new Stamp(millis, "", null)))));
    var summary = new HealthSummary(store.snapshot(), Authorizer.UNRESTRICTED);
    return new String(HealthSummary.JSON.bytes(summary), UTF_8);
  }

  @Test
  void countsEachFailingCheckOfANodeForEachOfItsServices() {
    Store store = new Store();
    Node node = new Node("", "n", "10.0.0.1", "", null, null, 0, 0);
    store.apply(
        IntStream.range(0, 200)
            .mapToObj(i ->
                new Register(
                    node,
                    false,
                    Optional.of(Service.of("n", "s" + i, "s" + i, 1)),
                    List.of(Check.of("n", "c" + i, "c", Check.CRITICAL))))
            .map(CommandCodec::encode)
            .toList());
    Snapshot state = store.snapshot().metered(new RowMeter(200 * 200));

    assertThatThrownBy(() -> new HealthSummary(state, Authorizer.UNRESTRICTED))
        .isInstanceOf(RowMeter.Exceeded.class);
  }
}
