package org.consulkv.interop.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.interop.support.ConsulFeature.MESH_GATEWAY;
import static org.consulkv.interop.support.ConsulFeature.PROXY;
import static org.consulkv.interop.support.ConsulFeature.TRANSPARENT_PROXY;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.command.Terminal;
import org.consulkv.interop.support.ConsulFeature.Use;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeatureChecksTest {
  private static final String PEERINGS = "GET /v1/peerings";
  private static final List<JsonObject> MEMBERS =
      List.of(
          parse("{'Name': 'old', 'Status': 1, 'Version': '1.10.12:a'}"),
          parse("{'Name': 'New', 'Status': 4, 'Version': '1.11.0:a'}"),
          parse("{'Name': 'server', 'Status': 1, 'Version': '1.10.12:a', 'Server': true}"));

  private final FakeAgent agent = new FakeAgent().on("GET /v1/catalog/datacenters", 200, "[]");
  private final Client api = new Client(ClientConfig.of(agent.address()));
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @AfterEach
  void stop() {
    agent.close();
  }

  @Test
  void listsAllReleasesAndRefusesTheUnsupportedOnes() {
    JsonObject status =
        parse(
            """
            {'Releases': [
              {'Release': '1.22.0', 'Note': 'too new', 'Count': 12, 'Nodes': ['a', 'b']},
              {'Release': '1.16.4', 'Note': 'imitated', 'Count': 3, 'Supported': true}]}
            """);

    assertThat(refusals("1.16.4", it -> it.releases(status)))
        .singleElement()
        .asString()
        .startsWith("a, b and 10 more with 1.22.0: too new; install");
    assertThat(out.toString(UTF_8)).contains("12  1.22.0: too new", "3  1.16.4: imitated");
  }

  @Test
  void refusesProxiesByTheirAgents() {
    List<Use> uses =
        List.of(
            new Use(TRANSPARENT_PROXY, "old", "a"),
            new Use(TRANSPARENT_PROXY, "new", "b"),
            new Use(PROXY, "new", "c"),
            new Use(PROXY, "server", "d"),
            new Use(PROXY, "virtual", "e"));

    assertThat(refusals("1.14.0", it -> it.objects(uses, MEMBERS)))
        .satisfiesExactly(
            line -> assertThat(line).contains("virtual addresses").endsWith(": b on new"),
            line -> assertThat(line).contains("Dataplane").endsWith(": d on server, e on virtual"));
    assertThat(refusals("1.13.9", it -> it.objects(uses, MEMBERS)).getLast())
        .endsWith(": d on server");
  }

  @Test
  void judgesAProxyWhoseAgentIsHiddenByTheReleaseOfTheServers() {
    List<Use> uses = List.of(new Use(TRANSPARENT_PROXY, "hidden", "a"));

    assertThat(refusals("1.10.12", it -> it.objects(uses, MEMBERS))).isEmpty();
    assertThat(refusals("1.11.0", it -> it.objects(uses, MEMBERS)))
        .singleElement()
        .asString()
        .contains("virtual addresses");
  }

  @Test
  void namesOnlyTheFirstObjects() {
    List<Use> uses =
        IntStream.range(10, 99).mapToObj(n -> new Use(MESH_GATEWAY, "old", "g" + n)).toList();

    assertThat(refusals("1.10.12", it -> it.objects(uses, MEMBERS)))
        .singleElement()
        .asString()
        .endsWith("g19 on old and 79 more");
  }

  @Test
  void neverTakesADeniedOrFilteredListOfPeeringsForAnEmptyOne() {
    agent
        .on(PEERINGS, 404, "")
        .on(PEERINGS, 200, "[]")
        .on(PEERINGS, 200, "[{\"Name\": \"eu\"}]")
        .on(PEERINGS, 403, "Permission denied")
        .on(PEERINGS, 200, "[]", "X-Consul-Results-Filtered-By-ACLs: true");
    Consumer<FeatureChecks> peerings = it -> it.peerings(it.old().getFirst());

    assertThat(refusals("1.13.0", peerings)).isEmpty();
    assertThat(refusals("1.16.4", peerings)).isEmpty();
    assertThat(refusals("1.16.4", peerings).getFirst()).endsWith("peering delete\": eu");
    assertThat(refusals("1.16.4", peerings).getFirst()).contains("Permission denied");
    assertThat(refusals("1.16.4", peerings).getFirst()).contains("filtered");
    assertThat(refusals("1.12.9", peerings)).isEmpty();
  }

  @Test
  void reportsADifferentSettingOnceForAllServers() {
    List<OldServer> old = List.of(server("old-1", "1.7.3"), server("old-2", "1.7.3"));
    JsonObject state =
        new JsonObject().put("Settings", old.getFirst().settings().put("Datacenter", "dc2"));
    List<JsonObject> ours =
        List.of(
            parse("{'Node': 'new-1'}").put("State", state),
            parse("{'Node': 'new-2'}").put("State", state));

    assertThat(lines(new SwitchChecks(old, api, new JsonObject().put("Servers", ours))))
        .containsExactly("datacenter differs: \"dc1\" on old-1, old-2; \"dc2\" on new-1, new-2");
  }

  private List<String> refusals(String release, Consumer<FeatureChecks> step) {
    List<OldServer> old = List.of(server("server", release));
    var checks = new SwitchChecks(old, api, new JsonObject());
    var terminal = new Terminal(Map.of(), new ByteArrayInputStream(new byte[0]), out, out, null);
    step.accept(new FeatureChecks(old, checks, terminal));
    return lines(checks);
  }

  private static List<String> lines(SwitchChecks checks) {
    try {
      checks.pass();
      return List.of();
    } catch (CommandError e) {
      return String.valueOf(e.getMessage()).lines().skip(1).map(String::strip).toList();
    }
  }

  private OldServer server(String name, String release) {
    return new OldServer(
        api,
        parse(
            """
            {'Config': {'NodeName': '%s', 'Version': '%s', 'Datacenter': 'dc1'},
             'DebugConfig': {'CertFile': ''}}
            """
                .formatted(name, release)));
  }

  private static JsonObject parse(String text) {
    return (JsonObject)
        Objects.requireNonNull(JsonReader.read(text.replace('\'', '"').getBytes(UTF_8)));
  }
}
