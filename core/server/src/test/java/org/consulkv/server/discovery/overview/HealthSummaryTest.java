package org.consulkv.server.discovery.overview;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateVersion;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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
  void hidesTheFailuresAndSidecarsThatTheCallerMayNotRead() {
    register(1, Service.of("n", "web", "web", 1), Check.WARNING, "visible");
    register(1, proxy("web", "web"), Check.CRITICAL, "secret");

    assertThat(summary(reading("n", "web"))).contains("visible").doesNotContain("secret", "proxy");
    assertThat(summary(reading("other", "web"))).doesNotContain("visible");
  }

  @SeededTest(runs = 200)
  void aBriefSummaryDiffersOnlyInTheNodesThatItLists(Gen gen) {
    List<String> statuses = List.of(Check.PASSING, Check.PASSING, Check.WARNING, Check.CRITICAL);
    for (int step = 0; step < 25; step++) {
      String node = gen.onceIn(3) ? AgentlessNode.NAME : "n" + gen.below(6);
      String id = "id" + gen.below(3);
      Service service =
          gen.onceIn(8) && !AgentlessNode.hasName(node)
              ? proxy("web", gen.onceIn(2) ? id : "").toBuilder().node(node).build()
              : Service.of(node, id, gen.oneOf(List.of("web", "db", "mail")), 1).toBuilder()
                  .tags(List.of("t" + gen.below(5)))
                  .build();
      register(step + 1, service, gen.onceIn(3) ? gen.oneOf(statuses) : Check.PASSING, "");
      if (gen.onceIn(10) && !AgentlessNode.hasName(node)) {
        register(step + 1, Optional.empty(), Check.of(node, "own", "own", gen.oneOf(statuses)));
      }
      Authorizer allNodes =
          Authorizer.of(
              List.of(
                  new Rule(Resource.NODE, "", true, Access.READ),
                  new Rule(
                      Resource.SERVICE,
                      gen.oneOf(List.of("db", "web", "proxy")),
                      false,
                      Access.READ)),
              false);
      Authorizer caller =
          gen.oneOf(List.of(Authorizer.UNRESTRICTED, allNodes, reading("n1", "db")));

      assertThat(withoutHealthyNodes(caller, true)).isEqualTo(withoutHealthyNodes(caller, false));
    }
  }

  /// The summary with names in place of the positions of nodes, and its services by name.
  private JsonNode withoutHealthyNodes(Authorizer caller, boolean brief) {
    var summary = new HealthSummary(catalog.snapshot(), caller, catalog.digests(), brief);
    var json = (ObjectNode) new ObjectMapper().readTree(HealthSummary.JSON.bytes(summary));
    JsonNode nodes = json.get("Nodes");
    JsonNode services = json.get("Services");
    ArrayNode failing = json.putArray("Nodes");
    for (JsonNode node : nodes) {
      if (brief || !node.get("Failures").isEmpty()) {
        failing.add(node);
      }
    }
    ObjectNode byName = json.putObject("Services");
    for (JsonNode service : services) {
      JsonNode positions = service.get("Nodes");
      ArrayNode names = ((ObjectNode) service).putArray("Nodes");
      for (JsonNode position : positions) {
        JsonNode node = nodes.get(position.asInt());
        if (!node.get("Failures").isEmpty()) {
          names.add(node.get("Name"));
        }
      }
      byName.set(service.get("Name").asString(), service);
    }
    return json;
  }

  @Test
  @IntegrationTier
  void aBriefSummaryVisitsNoHealthyInstances() {
    int instances = 30_000;
    for (int at = 0; at < instances; at++) {
      register(1, Service.of("n" + at, "id", "s" + at % 10, 1), Check.PASSING, "");
    }
    var _ = new HealthSummary(catalog.snapshot(), Authorizer.UNRESTRICTED, catalog.digests(), true);
    for (int at = 0; at < 1100; at++) {
      String status = at < 550 ? Check.CRITICAL : Check.PASSING;
      register(2 + at, Service.of("n" + at % 550, "id", "s" + at % 10, 1), status, "");
    }
    Snapshot state = catalog.snapshot().metered(new RowMeter(instances));

    var summary = new HealthSummary(state, Authorizer.UNRESTRICTED, catalog.digests(), true);

    assertThat(new String(HealthSummary.JSON.bytes(summary), UTF_8))
        .contains("\"NodeCount\":30000", "\"Passing\":3000");
  }

  @Test
  @IntegrationTier
  void aBriefSummaryVisitsOnlyTheFailingInstancesOfTheVirtualNode() {
    int instances = 30_000;
    for (int at = 0; at < instances; at++) {
      String status = at >= instances - 600 ? Check.CRITICAL : Check.PASSING;
      register(1 + at, Service.of(AgentlessNode.NAME, "id" + at, "s" + at % 10, 1), status, "");
    }
    var _ = new HealthSummary(catalog.snapshot(), Authorizer.UNRESTRICTED, catalog.digests(), true);
    Snapshot state = catalog.snapshot().metered(new RowMeter(2L * instances));

    var summary = new HealthSummary(state, Authorizer.UNRESTRICTED, catalog.digests(), true);

    assertThat(new String(HealthSummary.JSON.bytes(summary), UTF_8))
        .contains("\"Passing\":29400,\"Warning\":0,\"Critical\":600", "\"Passing\":2940,");
  }

  private static Authorizer reading(String node, String service) {
    return Authorizer.of(
        List.of(
            new Rule(Resource.NODE, node, false, Access.READ),
            new Rule(Resource.SERVICE, service, false, Access.READ)),
        false);
  }

  private static Service proxy(String service, String id) {
    var proxy =
        new Proxy(service, id, "", 0, "", "", 0, false, "", "", "", List.of(), EnvoySettings.NONE);
    return Service.of("n", "proxy", "proxy", 2).toBuilder()
        .kind(Service.PROXY)
        .mesh(new MeshSettings(false, proxy))
        .build();
  }

  private void register(long millis, Service service, String status, String output) {
    String id = service.id();
    if (AgentlessNode.hasName(service.node())) {
      registerAgentless(millis, service, status);
      return;
    }
    var none = Check.Definition.NONE;
    register(
        millis,
        Optional.of(service),
        new Check(
            service.node(), id, "c", status, "", output, id, "", null, "", "", "", 0, none, 0, 0));
  }

  private void register(long millis, Optional<Service> service, Check check) {
    Node node = new Node("", check.node(), "10.0.0.1", "", null, null, Locality.NONE, 0, 0);
    var register = new Register(node, false, service, List.of(check));
    catalog.apply(
        List.of(CommandCodec.encode(new Command.Stamped(register, new Stamp(millis, "", null)))));
  }

  private void registerAgentless(long millis, Service service, String status) {
    var own = new OwnCheck(OwnCheck.SERVERS, "ttl", "", Bytes.EMPTY, Duration.ofHours(1), status);
    var check =
        new AgentlessCheck.Definition(
            service.id(), "c", "", service.id(), "", "", own, Duration.ZERO, 0);
    var register =
        new AgentlessCommand.Register(
            "dc1", Optional.of(service), List.of(check), true, 0, Registrant.UNKNOWN);
    catalog.apply(
        List.of(
            CommandCodec.encode(new Command.RaiseVersion(StateVersion.AGENTLESS)),
            CommandCodec.encode(new Command.Stamped(register, new Stamp(millis, "", null)))));
  }

  private String summary(Authorizer caller) {
    return new String(
        HealthSummary.JSON.bytes(
            new HealthSummary(catalog.snapshot(), caller, catalog.digests(), false)),
        UTF_8);
  }

  @Test
  void hasTheLoggedTimeOfAFailureUnlessItIsUnknown() {
    assertThat(summaryOfAFailureAt(1000)).contains("\"Since\":\"1970-01-01T00:00:01Z\"");
    assertThat(summaryOfAFailureAt(0)).contains("critical").doesNotContain("Since");
  }

  private static String summaryOfAFailureAt(long millis) {
    Store store = new Store();
    Node node = new Node("", "n", "10.0.0.1", "", null, null, Locality.NONE, 0, 0);
    var register =
        new Register(
            node, false, Optional.empty(), List.of(Check.of("n", "c", "c", Check.CRITICAL)));
    store.apply(
        List.of(CommandCodec.encode(new Command.Stamped(register, new Stamp(millis, "", null)))));
    var summary =
        new HealthSummary(store.snapshot(), Authorizer.UNRESTRICTED, store.digests(), false);
    return new String(HealthSummary.JSON.bytes(summary), UTF_8);
  }

  @Test
  void countsEachFailingCheckOfANodeForEachOfItsServices() {
    Store store = new Store();
    Node node = new Node("", "n", "10.0.0.1", "", null, null, Locality.NONE, 0, 0);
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

    assertThatThrownBy(
            () -> new HealthSummary(state, Authorizer.UNRESTRICTED, store.digests(), false))
        .isInstanceOf(RowMeter.Exceeded.class);
  }
}
