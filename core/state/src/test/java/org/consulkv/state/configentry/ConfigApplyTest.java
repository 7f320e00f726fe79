package org.consulkv.state.configentry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.configentry.ConfigCommand.CompareAndSet;
import org.consulkv.state.configentry.ConfigCommand.Delete;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class ConfigApplyTest {
  private final TestStore driver = new TestStore();

  @Test
  void keepsEveryValueInTheLogAndInSnapshots() throws IOException {
    Map<String, ConfigValue> values = new LinkedHashMap<>();
    values.put("z", new Text("ä\u0000"));
    values.put("a", new Numeric(-0.5));
    values.put("", new Flag(false));
    values.put("none", new Absent());
    values.put("empty", new Items(List.of()));
    values.put("list", new Items(List.of(new Text(""), new Fields(Map.of()), new Absent())));
    values.put("map", new Fields(Map.of("x", new Items(List.of(new Numeric(1e300))))));
    Fields data = new Fields(values);
    driver.apply(new ConfigCommand.Set(ConfigEntry.of("mesh", "mesh", data)));
    assertThat(get("mesh", "mesh").orElseThrow().data()).isEqualTo(data);
    driver.restore(driver.image());
    assertThat(get("mesh", "mesh").orElseThrow().data()).isEqualTo(data);
    assertThat(get("mesh", "mesh").orElseThrow().data().fields().keySet())
        .containsExactly("z", "a", "", "none", "empty", "list", "map");
  }

  @Test
  void writesOnlyIfTheIndexIsTheExpectedOne() {
    ConfigEntry http = defaults("web", "http");
    ConfigEntry tcp = defaults("web", "tcp");
    assertThat(driver.apply(new CompareAndSet(http, 7))).isEqualTo(new ConfigOutcome.StaleIndex());
    assertThat(driver.apply(new CompareAndSet(http, 0))).isEqualTo(new ConfigOutcome.Stored());
    long created = driver.index();
    assertThat(driver.apply(new CompareAndSet(tcp, 0))).isEqualTo(new ConfigOutcome.StaleIndex());
    assertThat(driver.apply(new CompareAndSet(tcp, created))).isEqualTo(new ConfigOutcome.Stored());
    assertThat(get("service-defaults", "web")).contains(tcp.withIndexes(created, driver.index()));
  }

  @Test
  void keepsTheIndexesOfAnIdenticalEntry() {
    driver.apply(new ConfigCommand.Set(defaults("web", "http")));
    Optional<ConfigEntry> before = get("service-defaults", "web");
    driver.apply(new ConfigCommand.Set(defaults("web", "http")));
    assertThat(get("service-defaults", "web")).isEqualTo(before);
  }

  @Test
  void listsTheEntriesOfOneKindByName() {
    driver.apply(new ConfigCommand.Set(defaults("b", "http")));
    driver.apply(new ConfigCommand.Set(defaults("A", "http")));
    driver.apply(new ConfigCommand.Set(ConfigEntry.of("service", "c", Fields.NONE)));
    assertThat(
            ConfigQueries.list(driver.store.snapshot(), WatchSet.NONE, "service-defaults").value())
        .extracting(ConfigEntry::name)
        .containsExactly("A", "b");
  }

  @Test
  void refusesAWriteThatMixesProtocolsBehindASplitter() {
    ConfigEntry splitter =
        ConfigEntry.of("service-splitter", "web", services("Splits", "web", "web2"));
    assertThat(failure(new ConfigCommand.Set(splitter))).contains("does not permit advanced");
    driver.apply(new ConfigCommand.Set(defaults("web", "http")));
    assertThat(failure(new ConfigCommand.Set(splitter)))
        .contains("service \"web2\" has \"tcp\" which is not \"http\"");
    driver.apply(new ConfigCommand.Set(defaults("web2", "http")));
    assertThat(driver.apply(new ConfigCommand.Set(splitter))).isEqualTo(new ConfigOutcome.Stored());
    assertThat(failure(new Delete("service-defaults", "web2"))).contains("inconsistent");
    assertThat(failure(new ConfigCommand.Set(defaults("web2", "grpc")))).contains("inconsistent");
    assertThat(driver.apply(new Delete("service-splitter", "web")))
        .isEqualTo(new ConfigOutcome.Deleted());
    assertThat(driver.apply(new Delete("service-defaults", "web2")))
        .isEqualTo(new ConfigOutcome.Deleted());
  }

  @Test
  void refusesSplittersThatFormALoop() {
    for (String name : List.of("a", "b", "c")) {
      driver.apply(new ConfigCommand.Set(defaults(name, "http")));
    }
    stored(ConfigEntry.of("service-splitter", "a", services("Splits", "a", "b")));
    stored(ConfigEntry.of("service-splitter", "b", services("Splits", "c")));
    ConfigEntry back = ConfigEntry.of("service-splitter", "c", services("Splits", "A"));
    assertThat(failure(new ConfigCommand.Set(back)))
        .isEqualTo("detected circular reference: [c -> A -> b -> c]");
  }

  @Test
  void refusesRedirectsThatFormALoop() {
    stored(resolver("a", "Redirect", Map.of("Service", new Text("b"))));
    stored(resolver("b", "Redirect", Map.of("Service", new Text("c"))));
    stored(resolver("dc", "Redirect", Map.of("Datacenter", new Text("dc2"))));
    assertThat(
            failure(
                new ConfigCommand.Set(resolver("c", "Redirect", Map.of("Service", new Text("a"))))))
        .isEqualTo("detected circular resolver redirect: [c -> a -> b -> c]");
  }

  @Test
  void refusesUndefinedSubsets() {
    Map<String, ConfigValue> v1 =
        Map.of("Service", new Text("web"), "ServiceSubset", new Text("v1"));
    assertThat(failure(new ConfigCommand.Set(resolver("a", "Redirect", v1))))
        .isEqualTo("service \"web\" does not have a subset named \"v1\"");
    stored(resolver("web", "Subsets", Map.of("v1", Fields.NONE)));
    stored(resolver("a", "Redirect", v1));
    assertThat(failure(new Delete("service-resolver", "web"))).contains("does not have a subset");
  }

  @Test
  void refusesAGatewayWhoseListenerHasAnotherProtocolThanItsServices() {
    ConfigEntry gateway = gateway("http", "web");
    assertThat(failure(new ConfigCommand.Set(gateway)))
        .isEqualTo(
            "service \"web\" has protocol \"tcp\", which is incompatible with listener protocol"
                + " \"http\"");
    stored(defaults("web", "http"));
    stored(gateway);
    stored(gateway("http", "*"));
    stored(gateway);
    assertThat(failure(new Delete("service-defaults", "web"))).contains("incompatible");
  }

  private static ConfigEntry gateway(String protocol, String service) {
    Fields named = new Fields(Map.of("Name", new Text(service)));
    Map<String, ConfigValue> listener =
        Map.of("Services", new Items(List.of(named)), "Protocol", new Text(protocol));
    return ConfigEntry.of(
        "ingress-gateway",
        "gw",
        new Fields(Map.of("Listeners", new Items(List.of(new Fields(listener))))));
  }

  private static ConfigEntry resolver(String name, String field, Map<String, ConfigValue> value) {
    return ConfigEntry.of("service-resolver", name, new Fields(Map.of(field, new Fields(value))));
  }

  private void stored(ConfigEntry entry) {
    assertThat(driver.apply(new ConfigCommand.Set(entry))).isEqualTo(new ConfigOutcome.Stored());
  }

  @Test
  void usesTheProtocolOfTheProxyDefaultsForAllServices() {
    Fields config = new Fields(Map.of("protocol", new Text("http")));
    ConfigEntry global =
        ConfigEntry.of("proxy-defaults", "global", new Fields(Map.of("Config", config)));
    driver.apply(new ConfigCommand.Set(global));
    ConfigEntry splitter = ConfigEntry.of("service-splitter", "a", services("Splits", "b", "a"));
    assertThat(driver.apply(new ConfigCommand.Set(splitter))).isEqualTo(new ConfigOutcome.Stored());
    assertThat(failure(new Delete("proxy-defaults", "global"))).contains("\"tcp\"");
  }

  @Test
  void deletesAReplicatedEntryOnlyAtTheExpectedIndexOrByReplication() {
    TestStore replica = new TestStore();
    String kind = ConfigEntry.SERVICE_RESOLVER;
    replica.apply(
        new ConfigCommand.Replicate(
            List.of(
                new ConfigEntry(kind, "a", ConfigValue.Fields.NONE, 0, 0),
                new ConfigEntry(kind, "b", ConfigValue.Fields.NONE, 0, 0)),
            List.of()));
    long written = replica.index();

    assertThat(replica.apply(new ConfigCommand.CompareAndDelete(kind, "a", written - 1)))
        .isEqualTo(new ConfigOutcome.StaleIndex());
    replica.apply(
        new ConfigCommand.Replicate(List.of(), List.of(new ConfigCommand.Delete(kind, "b"))));
    assertThat(replica.store.snapshot().rows(ConfigTable.TABLE).toList())
        .map(ConfigEntry::name)
        .containsExactly("a");

    replica.apply(new ConfigCommand.CompareAndDelete(kind, "a", written));
    assertThat(replica.store.snapshot().rows(ConfigTable.TABLE).toList()).isEmpty();
  }

  private String failure(ConfigCommand command) {
    Outcome outcome = driver.apply(command);
    assertThat(outcome).isInstanceOf(ConfigOutcome.Conflict.class);
    return ((ConfigOutcome.Conflict) outcome).message();
  }

  private static Fields services(String list, String... names) {
    List<ConfigValue> items = new java.util.ArrayList<>();
    for (String name : names) {
      items.add(new Fields(Map.of("Service", new Text(name))));
    }
    return new Fields(Map.of(list, new Items(items)));
  }

  private static ConfigEntry defaults(String name, String protocol) {
    return ConfigEntry.of(
        "service-defaults", name, new Fields(Map.of("Protocol", new Text(protocol))));
  }

  private Optional<ConfigEntry> get(String kind, String name) {
    return ConfigQueries.get(driver.store.snapshot(), WatchSet.NONE, kind, name).value();
  }
}
