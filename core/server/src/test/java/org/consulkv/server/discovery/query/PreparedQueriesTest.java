package org.consulkv.server.discovery.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryId;
import org.junit.jupiter.api.Test;

class PreparedQueriesTest {
  private static final ExecuteOptions ALL_INSTANCES = new ExecuteOptions(0, false, "node1", "", "");
  private final TestServer one = new TestServer();

  @Test
  void executingFindsWhatIsNotCritical() {
    instances();
    QueryId id = store("q", ServiceQuery.of("web"));
    assertThat(found("q")).containsExactlyInAnyOrder("passing", "warning");
    assertThat(found(id.text())).containsExactlyInAnyOrder("passing", "warning");
  }

  @Test
  void executingFindsOnlyWhatPassesIfItIsAskedTo() {
    instances();
    store("q", new ServiceQuery("web", Failover.NONE, true, null, "", null, null, null, false));
    assertThat(found("q")).containsExactly("passing");
  }

  @Test
  void executingLooksAwayFromChecksThatItIsToldToIgnore() {
    instances();
    store(
        "q",
        new ServiceQuery("web", Failover.NONE, false, List.of("c"), "", null, null, null, false));
    assertThat(found("q")).containsExactlyInAnyOrder("passing", "warning", "critical");
  }

  @Test
  void executingComparesTagsAndMeta() {
    register("n1", List.of("a", "b"), Map.of("v", "1"), Check.PASSING);
    register("n2", List.of("A"), Map.of("v", "2"), Check.PASSING);
    store("tags", tagged("a", "!b"));
    store(
        "meta",
        new ServiceQuery(
            "web", Failover.NONE, false, null, "", null, null, Map.of("v", "1"), false));
    assertThat(found("tags")).containsExactly("n2");
    assertThat(found("meta")).containsExactly("n1");
  }

  @Test
  void executingFindsOnlyInstancesInTheServiceMeshIfItIsAskedTo() {
    instances();
    Service service = Service.of("native", "web", "web", 80);
    one.server
        .writes()
        .propose(
            new Register(
                new Node("", "native", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
                false,
                Optional.of(service.withMesh(new MeshSettings(true, Proxy.NONE))),
                List.of()))
        .join();
    store("all", ServiceQuery.of("web"));
    store("mesh", new ServiceQuery("web", Failover.NONE, false, null, "", null, null, null, true));
    assertThat(found("all")).containsExactlyInAnyOrder("passing", "warning", "native");
    assertThat(found("mesh")).containsExactly("native");
    assertThat(execute("all", new ExecuteOptions(0, true, "node1", "", "")).orElseThrow().nodes())
        .extracting(instance -> instance.node().name())
        .containsExactly("native");
  }

  @Test
  void theResultHasOnlyWhatAnyCallerMaySeeOfItsQuery() {
    var service =
        new ServiceQuery(
            "web",
            PreparedQuery.Failover.NONE,
            true,
            List.of("disk"),
            "private",
            List.of("private"),
            Map.of("private", ""),
            Map.of("private", ""),
            false);
    var stored =
        new PreparedQuery(
            new QueryId(new UUID(0, 0)),
            "private",
            "",
            "private",
            service,
            "5s",
            PreparedQuery.Template.NONE,
            0,
            0);
    QueryId id = one.run(new QueryOperations.Create("", stored)).join();

    PreparedQuery shown = execute("private", ALL_INSTANCES).orElseThrow().query();

    assertThat(shown.toString()).doesNotContain("private");
    assertThat(shown.id()).isNotEqualTo(id);
    assertThat(shown.dnsTtl()).isEqualTo("5s");
    assertThat(shown.service().service()).isEqualTo("web");
    assertThat(shown.service().onlyPassing()).isTrue();
    assertThat(shown.service().ignoreCheckIds()).containsExactly("disk");
    assertThat(shown.service().near()).isNotEmpty();
  }

  @Test
  void executingGivesNoMoreThanAskedFor() {
    instances();
    store("q", ServiceQuery.of("web"));
    assertThat(execute("q", new ExecuteOptions(1, false, "node1", "", "")).orElseThrow().nodes())
        .hasSize(1);
  }

  @Test
  void executingGivesAnotherOrderEachTime() {
    for (int i = 0; i < 10; i++) {
      register("n" + i, List.of(), Map.of(), Check.PASSING);
    }
    store("q", ServiceQuery.of("web"));
    assertThat(found("q")).isNotEqualTo(found("q"));
  }

  @Test
  void executingSortsByDistanceFromANodeThatIsNamed() {
    for (int i = 0; i < 5; i++) {
      register("n" + i, List.of(), Map.of(), Check.PASSING);
      place("n" + i, i);
    }
    store("q", new ServiceQuery("web", Failover.NONE, false, null, "n4", null, null, null, false));
    assertThat(found("q")).containsExactly("n4", "n3", "n2", "n1", "n0");
    assertThat(near("_agent", "n0")).containsExactly("n0", "n1", "n2", "n3", "n4");
    assertThat(near("_ip", "n4")).startsWith("n0");
  }

  private List<String> near(String near, String agent) {
    return execute("q", new ExecuteOptions(0, false, agent, near, "10.0.0.1"))
        .orElseThrow()
        .nodes()
        .stream()
        .map(health -> health.node().name())
        .toList();
  }

  private void place(String node, double seconds) {
    Coordinate origin = Coordinate.ORIGIN;
    List<Double> vector = new ArrayList<>(origin.vector());
    vector.set(0, seconds);
    Coordinate there = new Coordinate(vector, origin.error(), origin.adjustment(), origin.height());
    one.server
        .writes()
        .propose(new CoordinateCommand.Update(List.of(new NodeCoordinate(node, "", there, 0))))
        .join();
  }

  @Test
  void executingFindsNothingWithoutSuchAQuery() {
    assertThat(execute("nosuch", ALL_INSTANCES)).isEmpty();
    assertThat(execute("8b2e5c7a-1111-2222-3333-444455556666", ALL_INSTANCES)).isEmpty();
  }

  @Test
  void executingFillsInItsTemplate() {
    ServiceQuery target =
        new ServiceQuery(
            "${name.full}",
            new Failover(0, List.of("${agent.segment}", "${name.prefix}"), null),
            false,
            null,
            "",
            List.of("!${match(2)}", "$${name.full}", "${match(9)}"),
            Map.of("a", "${name.suffix}"),
            null,
            false);
    template("geo-", "^geo-(.*?)-?([^\\-]*)$", false, target);
    assertThat(resolve("geo-web").service())
        .isEqualTo(
            new ServiceQuery(
                "geo-web",
                new Failover(0, List.of("", "geo-"), null),
                false,
                null,
                "",
                List.of("!web", "${name.full}", ""),
                Map.of("a", "web"),
                null,
                false));
  }

  @Test
  void executingLeavesOutTagsThatBecameEmptyIfItIsAskedTo() {
    template("", "", true, tagged("${match(1)}", "a"));
    assertThat(resolve("x").service().tags()).containsExactly("a");
  }

  @Test
  void executingTakesNoTemplateByItsId() {
    QueryId id = template("geo-", "", false, ServiceQuery.of("web"));
    assertThatThrownBy(() -> resolve(id.text()))
        .isInstanceOf(ApiException.class)
        .hasMessage("prepared query templates can only be resolved up by name, not by ID");
  }

  @Test
  void executingDoesNotHangOnAnExpressionThatBacktracksElsewhere() {
    template("a", "^(a+)+$", false, ServiceQuery.of("${match(1)}"));
    assertThat(resolve("a".repeat(5_000) + "!").service().service()).isEmpty();
  }

  @Test
  void executingRefusesATemplateThatMultipliesItsName() {
    template("a", "", false, ServiceQuery.of("${name.full}".repeat(80)));
    assertThat(resolve("abc").service().service()).hasSize(240);
    assertThatThrownBy(() -> resolve("a".repeat(10_000))).hasMessageContaining("expand to more");
  }

  private void instances() {
    for (String status : List.of(Check.PASSING, Check.WARNING, Check.CRITICAL)) {
      register(status, List.of(), Map.of(), status);
    }
  }

  private void register(String node, List<String> tags, Map<String, String> meta, String status) {
    Service service = Service.of(node, "web", "web", 80).toBuilder().tags(tags).meta(meta).build();
    Check check = Check.of(node, "c", "c", status);
    one.server
        .writes()
        .propose(
            new Register(
                new Node("", node, "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
                false,
                Optional.of(service),
                List.of(check)))
        .join();
  }

  private static ServiceQuery tagged(String... tags) {
    return new ServiceQuery(
        "web", Failover.NONE, false, null, "", List.of(tags), null, null, false);
  }

  private QueryId store(String name, ServiceQuery target) {
    return store(name, target, Template.NONE);
  }

  private QueryId template(
      String name, String regexp, boolean removeEmptyTags, ServiceQuery target) {
    return store(name, target, new Template(Template.NAME_PREFIX_MATCH, regexp, removeEmptyTags));
  }

  private QueryId store(String name, ServiceQuery target, Template template) {
    var query =
        new PreparedQuery(new QueryId(new UUID(0, 0)), name, "", "", target, "", template, 0, 0);
    return one.run(new QueryOperations.Create("", query)).join();
  }

  private Optional<QueryResult> execute(String name, ExecuteOptions options) {
    return one.run(new QueryOperations.Execute(name, options)).join();
  }

  private List<String> found(String name) {
    return execute(name, ALL_INSTANCES).orElseThrow().nodes().stream()
        .map(health -> health.node().name())
        .toList();
  }

  private PreparedQuery resolve(String name) {
    return PreparedQueries.resolve(one.store.snapshot(), name).orElseThrow();
  }
}
