package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KvHealthCommandsTest {
  private static final String LIST = "GET /v1/kv/?details=&recurse=";
  private static final String HEALTH = "GET /v1/kv-health/?recurse=";
  private static final String NAMED = "'Checks':[{'Node':'n2','CheckID':'db'}]";
  private static final String OWN = "'Check':{'TTL':'1m'}";
  private static final String EXPORT =
      "[{'key':'a','flags':0,'value':''},{'key':'b','flags':0,'value':'','binding':{%s,%s,"
              .formatted(NAMED, OWN)
          + "'CheckNode':'n1','DeleteAfter':'1h'}}]";

  private static final String PROBE = "'Check':{'TCP':'localhost:1'}";
  private static final String PROBE_EXPORT = EXPORT.replace(OWN, PROBE);

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @CsvSource({
    "put -check=a -check=n/b k v, PUT /v1/kv/k?check=a&check=n%2Fb",
    "put -grpc=h -grpc-use-tls -tls-skip-verify=false k, PUT /v1/kv/k?grpc-use-tls=&grpc=h",
    "put -no-checks k, PUT /v1/kv/k?no-checks=",
    "bind -check-ttl=5s -delete-after=1h k, PUT /v1/kv-health/k?check-ttl=5s&delete-after=1h",
    "unbind k, DELETE /v1/kv-health/k",
    "heartbeat -note=x k, PUT /v1/kv-heartbeat/k?note=x&status=passing"
  })
  void sendsFlagsAsParameters(String command, String request) {
    agent.on(request, 200, "true");
    assertThat(run(command)).as(shell::err).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bind k", "import -foreign-checks=keep []", "health -format=xml"})
  void refusesInvalidArgumentsWithoutARequest(String command) {
    assertThat(run(command)).isEqualTo(1);
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void combinesACheckFromAFileOnlyWithNamedChecks(@TempDir Path folder) throws IOException {
    String file = "-check-file=" + Files.writeString(folder.resolve("c"), json("{'TTL': '1m'}"));
    agent.on("PUT /v1/kv-health/k", 200, "false");

    assertThat(shell.run("kv", "bind", file, "-interval=1s", "k")).isEqualTo(1);
    assertThat(shell.run("kv", "bind", file, "-check=n2/db", "k")).isEqualTo(1);
    assertThat(shell.err()).endsWith("No key exists at: k\n");
    assertThat(agent.requests())
        .containsExactly(json("PUT /v1/kv-health/k {" + NAMED + "," + OWN + "}"));
  }

  @Test
  void saysThatAKeyMayOnlyBeUnhealthy() {
    assertThat(run("get -passing k")).isEqualTo(1);
    assertThat(agent.requests()).containsExactly("GET /v1/kv/k?passing=");
    assertThat(shell.err()).startsWith("Error! No passing key exists at: k\n");
  }

  @Test
  void distinguishesAKeyThatIsStartingFromOneThatHasFailed() {
    String starting = "{'Key':'a','Health':{'Status':'critical','Starting':true}}";
    String failed = "{'Key':'b','Health':{'Status':'critical'}}";
    respond("GET /v1/agent/services", "{}");
    respond("GET /v1/kv/p?details=&recurse=", "[" + starting + "," + failed + ",{'Key':'c'}]");
    respond("GET /v1/kv/a?details=", "[" + starting + "]");

    assertThat(shell.run("watch", "-type=keyprefix", "-prefix=p", "-state=critical")).isZero();
    assertThat(shell.out()).contains("\"b\"", "critical").doesNotContain("\"a\"", "\"c\"");
    assertThat(shell.run("watch", "-type=key", "-key=a", "-state=any")).isZero();
    assertThat(shell.out()).contains("\"starting\"");
    assertThat(run("get -detailed a")).isZero();
    assertThat(shell.out()).contains("HealthStarting   true");
    assertThat(shell.run("watch", "-type=key", "-key=a", "-state=failed")).isEqualTo(1);
  }

  @Test
  void importsATtlCheckThroughAnyAgent() {
    agent.otherwise(200, "true");
    agent.on("GET /v1/agent/self", 403, "Permission denied");
    String export = "[{'key':'k','value':'','binding':{'Check':{'TTL':'1m'},'CheckNode':'n9'}}]";

    assertThat(shell.run("kv", "import", json(export))).as(shell::err).isZero();
    assertThat(agent.requests()).anyMatch(it -> it.contains("\"TTL\":\"1m\""));
  }

  @Test
  void showsTheOutputThatExplainsTheStatusOnOneLine() {
    respond(
        HEALTH,
        """
        [{'Key':'a','Status':'passing'},
         {'Key':'b','Status':'critical','Checks':[
           {'Role':'named','Status':'passing','Output':'fine'},
           {'Role':'own','Status':'critical','Output':'disk\\nfull'}]}]\
        """);

    assertThat(run("health")).isEqualTo(3);
    assertThat(shell.out().lines().map(line -> line.replaceAll(" +", " ")))
        .containsExactly("KEY STATUS SINCE OUTPUT", "a passing -", "b critical - disk full");
  }

  @ParameterizedTest
  @CsvSource({
    "named, critical, disk, full, n2/disk: full",
    "named, passing, disk, '', n2/disk",
    "inherited, critical, _node_maintenance, '', n2/_node_maintenance",
    "inherited, critical, '', missing, n2: missing",
    "inherited, passing, serfHealth, alive, (the token may not read the check)"
  })
  void namesTheCheckThatExplainsTheStatus(
      String role, String status, String id, String output, String expected) {
    String check =
        "{'Role':'%s','Status':'%s','Node':'n2','CheckID':'%s','Output':'%s'}"
            .formatted(role, status, id, output);
    respond(
        HEALTH,
        "[{'Key':'a','Status':'%s','Filtered':true,'Checks':[%s]}]".formatted(status, check));

    var _ = run("health");
    assertThat(shell.out()).endsWith("  " + expected + "\n");
  }

  @ParameterizedTest
  @CsvSource({"passing, passing, 0", "warning, passing, 2", "critical, warning, 3"})
  void exitsWithTheWorstStatus(String first, String second, int exit) {
    respond(HEALTH, "[{'Status':'%s'},{'Status':'%s'}]".formatted(first, second));
    assertThat(run("health -format=json")).isEqualTo(exit);
    assertThat(shell.out()).contains(json("'Status': '" + first + "'"));
  }

  @Test
  void aKeyCannotForgeALineOfTheTable() {
    respond(HEALTH, "[{'Key':'a\\nb','Status':'critical'}]");
    assertThat(run("health")).isEqualTo(3);
    assertThat(shell.out()).hasLineCount(2).contains("\na\\nb");
  }

  @Test
  void aPrefixWithoutKeysIsNotHealthy() {
    assertThat(run("health typo/")).isEqualTo(1);
  }

  @Test
  void exportsNamedAndOwnChecksButNotInheritedOnes() {
    String health =
        """
        'DeleteAfter':'1h','Checks':[{'Role':'named','Node':'n2','CheckID':'db'},
          {'Role':'own','Node':'n1'%s},{'Role':'inherited','Node':'n1','CheckID':'serfHealth'}]\
        """;
    respond(LIST, "[{'Key':'a'},{'Key':'b','Health':{" + health.formatted("") + "}}]");
    respond(
        HEALTH, "[{'Key':'a'},{'Key':'b'," + health.formatted(",'Definition':{'TTL':'1m'}") + "}]");

    assertThat(run("export")).isZero();
    assertThat(shell.out()).isEqualToIgnoringWhitespace(json(EXPORT));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'Filtered':true", "'Checks':[{'Role':'own','Node':'n1'}]"})
  void doesNotExportAPartOfABinding(String health) {
    respond(LIST, "[{'Key':'a','Health':{" + health + "}}]");
    respond(HEALTH, "[{'Key':'a'," + health + "}]");

    assertThat(run("export")).isEqualTo(1);
    assertThat(shell.err()).contains("Permission denied for the checks of a", "-no-checks");
    assertThat(run("export -no-checks")).isZero();
    assertThat(shell.out()).doesNotContain("binding");
  }

  @Test
  void importsNothingIfACheckBelongsToAnotherNode() {
    respond("GET /v1/agent/self", "{'Config':{'NodeName':'n3'}}");

    assertThat(run("import " + json(PROBE_EXPORT))).isEqualTo(1);
    assertThat(shell.err()).contains("The check of b belongs to the node n1, but this agent is n3");
    assertThat(agent.requests()).containsExactly("GET /v1/agent/self");
  }

  @ParameterizedTest
  @CsvSource({"n1, '', true", "n1, drop, true", "n3, adopt, true", "n3, drop, false"})
  void importsAKeyAndItsChecksInOneWrite(String node, String action, boolean keepsOwn) {
    agent.keepConnections();
    respond("GET /v1/agent/self", "{'Config':{'NodeName':'" + node + "'}}");
    agent.on("PUT /v1/kv/a", 200, "true").on("PUT /v1/txn", 200, "{}");

    assertThat(run("import -foreign-checks=" + action + " " + json(PROBE_EXPORT))).isZero();
    assertThat(agent.requests().getLast())
        .contains(
            json("'Binding':{" + NAMED + (keepsOwn ? "," + PROBE : "") + ",'DeleteAfter':'1h'"));
  }

  @ParameterizedTest
  @CsvSource({"'', true", "adopt, false"})
  void aProbeOfThisAgentStaysThereUnlessItIsAdopted(String action, boolean stays) {
    agent.keepConnections();
    respond("GET /v1/agent/self", "{'Config':{'NodeName':'n1'}}");
    agent.on("PUT /v1/kv/a", 200, "true").on("PUT /v1/txn", 200, "{}");
    String export = json(PROBE_EXPORT);

    assertThat(run("import -foreign-checks=" + action + " " + export)).isZero();
    assertThat(agent.requests().getLast().contains(json("'ProbeFrom':'agent'"))).isEqualTo(stays);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void notesThatOnlyTheAgentProbesUnlessItIsAgentless(boolean agentless) {
    agent.on("PUT /v1/kv/k?tcp=h%3A1", 200, "true");
    agent.on("GET /v1/agent/service/_agentless", 404, "", "X-Consul-Agentless: " + agentless);

    assertThat(run("put -tcp=h:1 k")).isZero();
    assertThat(shell.err().contains("only this agent probes")).isEqualTo(!agentless);
  }

  private int run(String command) {
    return shell.run(("kv " + command).split(" ", -1));
  }

  private void respond(String request, String body) {
    agent.on(request, 200, json(body));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
