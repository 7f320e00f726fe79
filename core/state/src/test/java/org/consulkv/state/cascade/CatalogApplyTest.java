package org.consulkv.state.cascade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.catalog.CatalogOutcome;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class CatalogApplyTest {
  private static final String FIRST_ID = "11111111-2222-3333-4444-555555555502";
  private static final String OTHER_ID = "11111111-2222-3333-4444-555555555503";

  private final TestStore driver = new TestStore();

  @Test
  void keepsTheIndexOfANodeThatIsRegisteredAgainWithoutChanges() {
    driver.register("n1");
    long registered = driver.index();
    driver.register("n1");
    assertThat(nodes())
        .first()
        .satisfies(node -> assertThat(node.modifyIndex()).isEqualTo(registered));
    driver.apply(new Register(at("n1", "10.0.0.9"), false, Optional.empty(), List.of()));
    assertThat(nodes())
        .first()
        .satisfies(node -> {
          assertThat(node.createIndex()).isEqualTo(registered);
          assertThat(node.modifyIndex()).isEqualTo(driver.index());
        });
  }

  @Test
  void findsNamesIgnoringCaseAndReturnsTheLastSpelling() {
    driver.register("CaseNode", Service.of("CaseNode", "CaseID", "CaseSvc", 1));
    driver.register("casenode", Service.of("casenode", "caseid", "casesvc", 1));
    NodeServices found = node("CASENODE").value().orElseThrow();
    assertThat(found.node().name()).isEqualTo("casenode");
    assertThat(found.services()).map(Service::id).containsExactly("caseid");
    assertThat(new CatalogDigests().tags(snapshot(), WatchSet.NONE).value())
        .containsOnlyKeys("casesvc");
  }

  @Test
  void keepsTheIndexOfAServiceWhenOthersChange() {
    driver.register("n1", Service.of("n1", "web", "web", 1));
    long registered = service("web").index();
    driver.register("n2", Service.of("n2", "db", "db", 1));
    driver.register("n2", Service.of("n2", "db", "db", 1), Check.of("n2", "c", "c", "passing"));
    assertThat(service("web").index()).isEqualTo(registered);
  }

  @Test
  void advancesTheIndexOfAServiceWithItsNodeItsChecksAndItsNodesChecks() {
    driver.register("n1", Service.of("n1", "web", "web", 1));
    moves(
        () -> driver.apply(new Register(at("n1", "10.0.0.7"), false, Optional.empty(), List.of())));
    moves(() -> driver.register("n1", TestStore.check("n1", "sc", "web", "passing")));
    moves(() -> driver.register("n1", TestStore.check("n1", "nc", "", "passing")));
    moves(() -> driver.apply(new Deregister("n1", "", "nc")));
    moves(() -> driver.register("n2", Service.of("n2", "web", "web", 1)));
    moves(() -> driver.apply(new Deregister("n2", "web", "")));
    moves(() -> driver.apply(new Deregister("n1", "", "")));
    assertThat(service("web").value()).isEmpty();
  }

  private void moves(Runnable change) {
    int[] woken = {0};
    WatchSet watches = new WatchSet();
    CatalogQueries.health(snapshot(), watches, "WEB");
    assertThat(watches.size()).isEqualTo(1);
    watches.onChange(() -> woken[0]++);
    change.run();
    assertThat(service("web").index()).isEqualTo(driver.index());
    assertThat(woken[0]).isEqualTo(1);
  }

  @Test
  void firesWatchesOfAMissingServiceWhenItIsRegistered() {
    int[] woken = {0};
    WatchSet watches = new WatchSet();
    CatalogQueries.serviceNodes(snapshot(), watches, "web");
    watches.onChange(() -> woken[0]++);
    driver.register("n1", Service.of("n1", "db", "db", 1));
    assertThat(woken[0]).isZero();
    driver.register("n1", Service.of("n1", "web", "web", 1));
    assertThat(woken[0]).isEqualTo(1);
  }

  @Test
  void ordersInstancesByNodeAndId() {
    for (String at : List.of("n2 b", "n1 z", "n1 a", "n10 m", "N3 q")) {
      int space = at.indexOf(' ');
      String node = at.substring(0, space);
      driver.register(node, Service.of(node, at.substring(space + 1), "web", 1));
    }
    assertThat(service("web").value())
        .map(health -> health.node().name() + " " + health.service().id())
        .containsExactly("n1 a", "n1 z", "n10 m", "n2 b", "N3 q");
  }

  @Test
  void removesAServiceWithItsChecksButNotThoseOfTheNode() {
    driver.register(
        "n1",
        Service.of("n1", "web", "web", 1),
        TestStore.check("n1", "sc", "web", "passing"),
        TestStore.check("n1", "nc", "", "passing"));
    assertThat(service("web").value().getFirst().checks())
        .map(Check::id)
        .containsExactly("nc", "sc");
    driver.apply(new Deregister("n1", "web", ""));
    assertThat(CatalogQueries.nodeChecks(snapshot(), WatchSet.NONE, "n1").value())
        .map(Check::id)
        .containsExactly("nc");
    assertThat(CatalogQueries.serviceChecks(snapshot(), WatchSet.NONE, "web").value()).isEmpty();
  }

  @Test
  void registersEverythingOrNothing() {
    assertThat(
            driver.register(
                "n1", Service.of("n1", "web", "web", 1), TestStore.check("n1", "c", "none", "")))
        .isEqualTo(
            new Outcome.Failed(
                "failed inserting check: Missing service registration on node \"n1\""));
    assertThat(nodes()).isEmpty();
    assertThat(service("web").value()).isEmpty();
  }

  @Test
  void treatsACheckWithoutStatusAsCritical() {
    driver.register("n1", TestStore.check("n1", "c", "", ""));
    assertThat(
            CatalogQueries.checksInState(snapshot(), WatchSet.NONE, Optional.of("critical"))
                .value())
        .hasSize(1);
  }

  @Test
  void clearsTheIdOfANodeThatIsRegisteredWithoutOne() {
    register(FIRST_ID, "n1");
    driver.register("n1");
    assertThat(nodes()).singleElement().extracting(Node::id).isEqualTo("");
  }

  @Test
  void advancesTheIndexOfChecksWhenAServiceWithoutChecksIsRemoved() {
    driver.register("n1", Service.of("n1", "web", "web", 1));
    long before = CatalogQueries.nodeChecks(snapshot(), WatchSet.NONE, "n1").index();
    driver.apply(new Deregister("n1", "web", ""));
    assertThat(CatalogQueries.nodeChecks(snapshot(), WatchSet.NONE, "n1").index())
        .isGreaterThan(before);
  }

  @Test
  void renamesANodeWhoseIdIsRegisteredUnderAnotherName() {
    driver.register("n1", Service.of("n1", "web", "web", 1));
    register(FIRST_ID, "n1");
    long created = nodes().getFirst().createIndex();
    register(FIRST_ID, "n2");
    assertThat(nodes())
        .singleElement()
        .satisfies(node -> {
          assertThat(node.name()).isEqualTo("n2");
          assertThat(node.createIndex()).isEqualTo(created);
        });
    assertThat(service("web").value()).isEmpty();
  }

  @Test
  void assignsANameToAnotherIdUnlessItsOwnerIsAlive() {
    register(FIRST_ID, "n1");
    register(OTHER_ID, "n1");
    assertThat(nodes()).singleElement().extracting(Node::id).isEqualTo(OTHER_ID);
    driver.apply(
        new Register(
            at("n1", "10.0.0.1"),
            true,
            Optional.empty(),
            List.of(Check.of("n1", Check.SERF_HEALTH, "", Check.PASSING))));
    assertThat(register(FIRST_ID, "n1")).isInstanceOf(Outcome.Failed.class);
  }

  @Test
  void leavesANodeUnchangedWithSkipNodeUpdate() {
    driver.register("n1");
    driver.apply(
        new Register(
            at("n1", "10.0.0.9"), true, Optional.of(Service.of("n1", "w", "w", 1)), List.of()));
    assertThat(nodes().getFirst().address()).isEqualTo("10.0.0.1");
    assertThat(service("w").value()).hasSize(1);
  }

  @Test
  void reportsTheIndexOfAllNodesForAMissingOne() {
    driver.register("n1");
    assertThat(node("none").index()).isEqualTo(driver.index());
    assertThat(node("n1").index()).isEqualTo(driver.index());
  }

  @Test
  void updatesACheckOnlyIfItDiffers() {
    driver.register("n1", TestStore.check("n1", "c", "", Check.PASSING));
    long created = driver.index();
    driver.register("n1", TestStore.check("n1", "c", "", Check.WARNING));
    long changed = driver.index();
    driver.register("n1", TestStore.check("n1", "c", "", Check.WARNING));

    assertThat(
            CatalogQueries.checksInState(snapshot(), WatchSet.NONE, Optional.of(Check.PASSING))
                .value())
        .isEmpty();
    assertThat(CatalogQueries.checksInState(snapshot(), WatchSet.NONE, Optional.empty()).value())
        .containsExactly(
            TestStore.check("n1", "c", "", Check.WARNING).withIndexes(created, changed));
  }

  @Test
  void removesANodeWithAllItsChecks() {
    driver.register(
        "n1",
        Service.of("n1", "web", "web", 1),
        TestStore.check("n1", "sc", "web", "passing"),
        TestStore.check("n1", "nc", "", "passing"));
    driver.register("n10", TestStore.check("n10", "other", "", "passing"));

    driver.apply(new Deregister("n1", "", ""));

    assertThat(snapshot().rows(CatalogTables.CHECKS).toList())
        .map(Check::id)
        .containsExactly("other");
  }

  /// Few names, so that instances are renamed and checks move between services.
  @SeededTest(runs = 10)
  void firesTheWatchAndAdvancesTheIndexWheneverTheHealthOfAServiceChanges(Gen gen) {
    for (int step = 0; step < 300; step++) {
      WatchSet watches = new WatchSet();
      Indexed<List<Health>> before = CatalogQueries.health(snapshot(), watches, "web");
      Watch watch = watches.onChange(() -> {});
      Command command = change(gen);

      driver.apply(command);

      if (!service("web").value().equals(before.value())) {
        assertThat(watch.isDone()).as("%s", command).isTrue();
        assertThat(service("web").index()).as("%s", command).isEqualTo(driver.index());
      }
      assertThat(service("web").index()).as("%s", command).isGreaterThanOrEqualTo(before.index());
      watch.cancel();
    }
  }

  private static Command change(Gen gen) {
    String node = gen.onceIn(4) ? "n2" : "n1";
    String id = gen.oneOf("s1", "s2");
    Check check =
        TestStore.check(
            node,
            gen.oneOf("c1", "c2"),
            gen.oneOf("", "s1", "s2"),
            gen.oneOf(Check.PASSING, Check.WARNING));
    return switch (gen.below(12)) {
      case 0 -> new Deregister(node, gen.onceIn(4) ? "" : id, "");
      case 1 -> new Deregister(node, "", check.id());
      case 2 ->
          new Register(at(node, "10.0.0." + gen.below(2)), false, Optional.empty(), List.of());
      case 3, 4, 5, 6 ->
          new Register(
              TestStore.node(node),
              true,
              Optional.of(Service.of(node, id, gen.oneOf("web", "db"), 1)),
              List.of());
      default -> new Register(TestStore.node(node), true, Optional.empty(), List.of(check));
    };
  }

  @Test
  void listsManyChecksOfANodeBeforeThoseOfItsService() {
    List<String> ids = IntStream.range(10, 30).mapToObj(i -> "node" + i).toList();
    ids.forEach(id -> driver.register("n1", TestStore.check("n1", id, "", "passing")));
    driver.register(
        "n1", Service.of("n1", "web", "web", 1), TestStore.check("n1", "a", "web", "passing"));

    assertThat(service("web").value().getFirst().checks())
        .map(Check::id)
        .containsExactlyElementsOf(Stream.concat(ids.stream(), Stream.of("a")).toList());
  }

  @Test
  void findsANodeByAStartOfItsIdThatIsLongAndUnique() {
    register(FIRST_ID, "n1");
    assertThat(byNameOrId(FIRST_ID.substring(0, 7))).isEmpty();
    assertThat(byNameOrId(FIRST_ID.substring(0, 8))).contains("n1");

    register(OTHER_ID, "n2");
    assertThat(byNameOrId(FIRST_ID.substring(0, 8))).isEmpty();
    assertThat(byNameOrId(OTHER_ID)).contains("n2");
  }

  @Test
  void updatesALivingNodeWithItsOwnIdOrWithoutOne() {
    driver.register("n1", Check.of("n1", Check.SERF_HEALTH, "", Check.PASSING));

    assertThat(register(FIRST_ID, "n1")).isEqualTo(CatalogOutcome.DONE);
    assertThat(register(FIRST_ID, "n1")).isEqualTo(CatalogOutcome.DONE);
    assertThat(register("", "n1")).isEqualTo(CatalogOutcome.DONE);
  }

  private Optional<String> byNameOrId(String text) {
    return CatalogQueries.nodeByNameOrId(snapshot(), WatchSet.NONE, text)
        .value()
        .map(found -> found.node().name());
  }

  private Outcome register(String id, String name) {
    Node node = new Node(id, name, "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    return driver.apply(new Register(node, false, Optional.empty(), List.of()));
  }

  private static Node at(String name, String address) {
    return new Node("", name, address, "dc1", null, null, Locality.NONE, 0, 0);
  }

  private Snapshot snapshot() {
    return driver.store.snapshot();
  }

  private Indexed<Optional<NodeServices>> node(String name) {
    return CatalogQueries.node(snapshot(), WatchSet.NONE, name);
  }

  private List<Node> nodes() {
    return CatalogQueries.nodes(snapshot(), WatchSet.NONE).value();
  }

  private Indexed<List<Health>> service(String name) {
    return CatalogQueries.health(snapshot(), WatchSet.NONE, name);
  }
}
