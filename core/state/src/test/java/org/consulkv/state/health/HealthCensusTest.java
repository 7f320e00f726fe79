package org.consulkv.state.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.catalog.Check.CRITICAL;
import static org.consulkv.state.catalog.Check.PASSING;
import static org.consulkv.state.catalog.Check.WARNING;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.health.HealthCensus.ServiceCounts;
import org.consulkv.state.health.HealthCensus.ServiceState;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class HealthCensusTest {
  private static final long MINUTE = Duration.ofMinutes(1).toMillis();

  private final TestStore state = new TestStore();
  private final HealthCensus census = new HealthCensus(state.store.digests(), 3);
  private long nowMillis = MINUTE;

  private void apply(Command command) {
    state.apply(new Command.Stamped(command, new Stamp(nowMillis, "", null)));
  }

  /// @param service empty for a check of the node
  private void check(String node, String service, String id, String status, String output) {
    apply(
        new CatalogCommand.Register(
            TestStore.node(node),
            false,
            Optional.of(service)
                .filter(it -> !it.isEmpty())
                .map(it -> Service.of(node, it, it, 80)),
            List.of(TestStore.check(node, id, service, status).withResult(status, output))));
  }

  private void instance(String node, String service, String status) {
    check(node, service, service, status, "a reason");
  }

  private void flap(String node, String service) {
    for (int i = 0; i < 7; i++) {
      instance(node, service, i % 2 == 0 ? PASSING : CRITICAL);
    }
  }

  private void bind(String key, List<Binding.CheckRef> checks, boolean withOwn) {
    var own = new Binding.OwnCheck("n", "tcp", "", Bytes.utf8("{}"), Duration.ZERO, CRITICAL);
    apply(
        new ExtendedKvCommand.Write(
            new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0),
            Duration.ZERO,
            new Binding(checks, withOwn ? own : null, Duration.ZERO)));
  }

  private void report(String key, String status) {
    String id =
        state
            .store
            .snapshot()
            .first(BindingTables.ID, Key.of(key), WatchSet.NONE)
            .orElseThrow()
            .ownId();
    apply(
        new ExtendedKvCommand.Report(
            "n", List.of(new ExtendedKvCommand.CheckResult(id, status, "why")), ""));
  }

  private HealthCensus.Catalog catalog() {
    return census.catalog(state.store.snapshot(), nowMillis);
  }

  private HealthCounts keys() {
    return census.keys(state.store.snapshot(), nowMillis);
  }

  private static String text(HealthCounts counts) {
    return Stream.of(HealthCounts.Status.values())
        .filter(status -> counts.of(status) != 0)
        .map(status -> counts.of(status) + " " + status)
        .collect(Collectors.joining(", "));
  }

  @Test
  void countsEachInstanceOnceWithTheChecksOfItsNode() {
    instance("a", "web", PASSING);
    instance("b", "web", WARNING);
    check("c", "web", "web", CRITICAL, "");
    check("d", "web", "web", CRITICAL, StartingOutput.TEXT);
    instance("E", "web", WARNING);
    check("e", "", "disk", CRITICAL, "full");
    instance("f", "Web", CRITICAL);
    check("f", "Web", "second", CRITICAL, "");
    instance("g", "web", CRITICAL);
    check("g", "web", Check.SERVICE_MAINTENANCE + "web", CRITICAL, "");
    instance("h", "web", PASSING);
    check("h", "", Check.NODE_MAINTENANCE, CRITICAL, "");

    String expected = "1 PASSING, 1 WARNING, 2 STARTING, 2 CRITICAL, 2 MAINTENANCE";
    assertThat(text(catalog().instances())).isEqualTo(expected);
    assertThat(catalog().services()).map(it -> text(it.instances())).containsExactly(expected);
    assertThat(text(catalog().nodes())).isEqualTo("6 PASSING, 1 CRITICAL, 1 MAINTENANCE");
  }

  @Test
  void listsFailingServicesFirstAndCountsTheRest() {
    instance("n", "a", PASSING);
    instance("n", "b", PASSING);
    instance("n", "x", PASSING);
    instance("m", "x", CRITICAL);
    instance("n", "y", CRITICAL);
    assertThat(catalog().services()).map(ServiceCounts::name).containsExactly("y", "x", "a");

    instance("n", "z1", CRITICAL);
    instance("n", "z2", CRITICAL);
    instance("n", "z3", CRITICAL);
    assertThat(catalog().omitted())
        .isEqualTo(Map.of(ServiceState.DOWN, 1, ServiceState.FAILING, 1, ServiceState.OK, 2));
    assertThat(text(catalog().instances())).isEqualTo("3 PASSING, 5 CRITICAL");
  }

  @Test
  void aServiceThatIsGoneIsNotListed() {
    flap("n", "web");
    assertThat(catalog().services()).hasSize(1);
    apply(new CatalogCommand.Deregister("n", "web", ""));
    assertThat(catalog().services()).isEmpty();
    assertThat(catalog().instances().flapping()).isZero();
  }

  @Test
  void aPassingCheckFlapsUntilItHasBeenSteadyForTenMinutes() {
    instance("n", "web", PASSING);
    assertThat(catalog().instances().flapping()).isZero();
    flap("n", "web");
    assertThat(catalog().services().getFirst().instances().flapping()).isOne();
    nowMillis += 9 * MINUTE;
    instance("n", "other", PASSING);
    assertThat(catalog().instances().flapping()).isOne();
    nowMillis += MINUTE;
    assertThat(catalog().instances().flapping()).isZero();
  }

  @Test
  void maintenanceExcusesFlapping() {
    flap("n", "web");
    check("n", "", Check.NODE_MAINTENANCE, CRITICAL, "");
    assertThat(catalog().instances().flapping()).isZero();
  }

  @Test
  void countsKeysByAllTheirChecks() {
    instance("n", "db", CRITICAL);
    check("n", "new", "new", CRITICAL, "");
    instance("m", "db", CRITICAL);
    check("m", "", Check.NODE_MAINTENANCE, CRITICAL, "");
    state.put("unchecked", "");
    bind("failed", List.of(new Binding.CheckRef("n", "db")), false);
    bind("starts", List.of(new Binding.CheckRef("n", "new")), false);
    bind("excused", List.of(new Binding.CheckRef("m", "db")), false);
    bind("own", List.of(), true);
    assertThat(text(keys())).isEqualTo("2 STARTING, 1 CRITICAL, 1 MAINTENANCE");

    for (int i = 0; i < 7; i++) {
      report("own", i % 2 == 0 ? PASSING : CRITICAL);
    }
    apply(new CatalogCommand.Deregister("n", "new", ""));
    assertThat(text(keys())).isEqualTo("1 PASSING, 2 CRITICAL, 1 MAINTENANCE");
    assertThat(keys().flapping()).isOne();
    nowMillis += 10 * MINUTE;
    assertThat(keys().flapping()).isZero();
  }

  @Test
  void reusesItsResultsWhileHealthDoesNotChange() {
    instance("n", "web", CRITICAL);
    HealthCensus.Catalog catalog = catalog();
    HealthCounts keys = keys();
    state.put("plain", "");
    nowMillis += 60 * MINUTE;
    assertThat(catalog()).isSameAs(catalog);
    assertThat(keys()).isSameAs(keys);
  }

  @Test
  void visitsNoPassingInstanceOfAnUnchangedService() {
    for (int i = 0; i < 1000; i++) {
      instance("n" + i, "large", PASSING);
    }
    instance("n0", "small", PASSING);
    var _ = catalog();
    instance("n0", "small", CRITICAL);
    var meter = new RowMeter(Long.MAX_VALUE);
    assertThat(census.catalog(state.store.snapshot().metered(meter), nowMillis).services())
        .hasSize(2);
    assertThat(meter.stop()).isLessThan(100);
  }
}
