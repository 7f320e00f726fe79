package org.consulkv.cli.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclCommandsTest {
  private static final String ID = "22222222-2222-4222-8222-222222222222";
  private static final String TOKEN =
      """
      {"AccessorID":"%s","SecretID":"s","Description":"t","Policies":[{"ID":"p","Name":"kv"}],\
      "ServiceIdentities":[{"ServiceName":"web","Datacenters":["dc1","dc2"]},{"ServiceName":"db"}],\
      "Local":false,"CreateTime":"2026-01-02T03:04:05.6Z","Hash":"aA==","CreateIndex":7,"ModifyIndex":9}\
      """
          .formatted(ID);

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsRulesWithWindowsLineBreaksWithoutAnEscape() {
    agent.otherwise(200, "{\"Rules\":\"# a\\r\\n# b\\r\\n\"}");
    assertThat(shell.run("acl", "token", "read", "-self")).isZero();
    assertThat(shell.out()).endsWith("Rules:\n# a\r\n# b\n");
  }

  @Test
  void translatesRulesWithoutARequest() {
    assertThat(shell.run("acl", "translate-rules", "rules")).isZero();
    assertThat(shell.out()).startsWith("translated rules");
  }

  @Test
  void savesTheSecretOfANewTokenInsteadOfPrintingIt(@TempDir Path folder) throws IOException {
    agent.on("PUT /v1/acl/token", 200, TOKEN);
    Path file = Files.createFile(folder.resolve("web.token"));
    assertThat(
            shell.run(
                "acl", "token", "create", "-service-identity=web", "-token-sink-file=" + file))
        .isZero();
    assertThat(file).hasContent("s");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(shell.out()).contains(ID, "SecretID:         <hidden>");
  }

  @Test
  void replacesTheFileOfAnotherTokenOnlyOnRequest(@TempDir Path folder) throws IOException {
    agent.on("PUT /v1/acl/token", 200, TOKEN);
    Path file = Files.writeString(folder.resolve("db.token"), "earlier");
    String sink = "-token-sink-file=" + file;
    assertThat(shell.run("acl", "token", "create", "-service-identity=web", sink)).isOne();
    assertThat(shell.err()).contains("-replace").doesNotContain("earlier");
    assertThat(agent.requests()).isEmpty();
    assertThat(file).hasContent("earlier");

    assertThat(shell.run("acl", "token", "create", "-service-identity=web", "-replace", sink))
        .isZero();
    assertThat(file).hasContent("s");
  }

  @Test
  void createsNoTokenWhoseSecretCannotBeSaved(@TempDir Path folder) throws IOException {
    agent.on("PUT /v1/acl/token", 200, TOKEN);
    Path below = Files.createFile(folder.resolve("file")).resolve("web.token");
    for (Object file : new Object[] {below, folder, ""}) {
      assertThat(
              shell.run(
                  "acl", "token", "create", "-service-identity=web", "-token-sink-file=" + file))
          .isOne();
    }
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void theSetupOfAlertsKeepsAFileWithOtherSecrets(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("consul.hcl"), "encrypt = 1");
    agent.otherwise(401, "ACL support disabled");
    String url = "-url=http://localhost/hook";
    assertThat(shell.run("alert", "setup", url, file.toString())).isOne();
    assertThat(agent.requests()).isEmpty();
    assertThat(file).hasContent("encrypt = 1");
    assertThat(shell.run("alert", "setup", url, "-replace", file.toString())).isZero();
  }

  @Test
  void printsATokenAsText() {
    agent.on("GET /v1/acl/token/" + ID, 200, TOKEN);
    assertThat(shell.run("acl", "token", "read", "-meta", "-id", ID)).isZero();
    assertThat(shell.out())
        .isEqualTo(
            """
            AccessorID:       %s
            SecretID:         s
            Description:      t
            Local:            false
            Create Time:      2026-01-02 03:04:05.6 +0000 UTC
            Hash:             68
            Create Index:     7
            Modify Index:     9
            Policies:
               p - kv
            Service Identities:
               web (Datacenters: dc1, dc2)
               db (Datacenters: all)
            """
                .formatted(ID));
  }

  @Test
  void printsTheJsonOfTheServerUnchanged() {
    agent.on("GET /v1/acl/token/self", 200, "{\"AccessorID\":\"a\",\"New\":[1]}");
    assertThat(shell.run("acl", "token", "read", "-self", "-format=json")).isZero();
    assertThat(shell.out())
        .isEqualTo("{\n    \"AccessorID\": \"a\",\n    \"New\": [\n        1\n    ]\n}\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"token", "policy", "role"})
  void refusesUnknownFormatsBeforeSendingARequest(String kind) {
    for (String verb : new String[] {"list", "read", "create", "update"}) {
      assertThat(shell.run("acl", kind, verb, "-format=xml")).isOne();
      assertThat(shell.err()).contains("must be pretty or json");
    }
    assertThat(agent.requests()).isEmpty();
  }

  @Test
  void findsEntriesByAPrefixOfTheirIds() {
    agent
        .on("GET /v1/acl/tokens", 200, "[{\"AccessorID\":\"" + ID + "\"},{\"AccessorID\":\"23\"}]")
        .on("DELETE /v1/acl/token/" + ID, 200, "true");
    assertThat(shell.run("acl", "token", "delete", "-id=222")).isZero();
    assertThat(shell.out()).isEqualTo("Token \"" + ID + "\" deleted successfully\n");
    assertThat(shell.run("acl", "token", "delete", "-id=2")).isOne();
    assertThat(shell.err()).contains("not unique");
    assertThat(shell.run("acl", "token", "delete", "-id=3")).isOne();
    assertThat(shell.err()).contains("No such token ID with prefix: 3");
  }

  @Test
  void updatesOnlyTheGivenFieldsOfAPolicy() {
    agent
        .on("GET /v1/acl/policies", 200, "[{\"ID\":\"" + ID + "\",\"Name\":\"p\"}]")
        .on(
            "GET /v1/acl/policy/" + ID,
            200,
            "{\"ID\":\"" + ID + "\",\"Name\":\"p\",\"Description\":\"d\",\"Rules\":\"r\"}")
        .on("PUT /v1/acl/policy/" + ID, 200, "{\"ID\":\"i\",\"Name\":\"p\",\"Rules\":\"r\"}");
    assertThat(shell.run("acl", "policy", "update", "-name=p", "-description=new")).isZero();
    assertThat(shell.out())
        .isEqualTo("ID:           i\nName:         p\nDescription:\nDatacenters:\nRules:\nr\n");
    assertThat(shell.run("acl", "policy", "update", "-name=p", "-no-merge", "-rules=x")).isZero();
    assertThat(agent.requests().stream().filter(it -> it.startsWith("PUT")))
        .containsExactly(
            "PUT /v1/acl/policy/"
                + ID
                + " {\"ID\":\""
                + ID
                + "\",\"Name\":\"p\",\"Description\":\"new\",\"Rules\":\"r\"}",
            "PUT /v1/acl/policy/" + ID + " {\"ID\":\"" + ID + "\",\"Name\":\"p\",\"Rules\":\"x\"}");
  }

  @Test
  void replacesThePoliciesOfATokenUnlessTheyAreMerged() {
    agent
        .on("GET /v1/acl/token/" + ID, 200, "{\"AccessorID\":\"a\",\"Policies\":[{\"ID\":\"1\"}]}")
        .on("PUT /v1/acl/token/a", 200, "{}");
    assertThat(shell.run("acl", "token", "update", "-id", ID, "-policy-name=n")).isZero();
    assertThat(agent.requests().getLast()).contains("\"Policies\":[{\"Name\":\"n\"}]");
    assertThat(shell.run("acl", "token", "update", "-id", ID, "-policy-name=n", "-merge-policies"))
        .isZero();
    assertThat(agent.requests().getLast())
        .contains("\"Policies\":[{\"ID\":\"1\"},{\"Name\":\"n\"}]");
  }

  private void aTokenHasEveryKindOfLink() {
    agent
        .on(
            "GET /v1/acl/token/" + ID,
            200,
            """
            {"AccessorID":"a","Description":"old-text","Policies":[{"ID":"old-policy"}],\
            "Roles":[{"ID":"old-role"}],"ServiceIdentities":[{"ServiceName":"old-service"}],\
            "NodeIdentities":[{"NodeName":"old-node"}],\
            "TemplatedPolicies":[{"TemplateName":"old-template"}]}\
            """)
        .on("PUT /v1/acl/token/a", 200, "{}");
  }

  @ParameterizedTest
  @CsvSource({
    "-description=new, old-policy old-role old-service old-node old-template",
    "-policy-name=new, old-text old-role old-service old-node old-template",
    "-node-identity=new:dc1, old-text old-policy old-role old-service old-template",
    "-no-merge -policy-name=new, ''",
    "-no-merge -merge-roles -append-policy-name=new, old-policy old-role"
  })
  void anUpdateOfATokenKeepsWhatItDoesNotNameUnlessToldOtherwise(String options, String kept) {
    aTokenHasEveryKindOfLink();
    assertThat(shell.run(("acl token update -id=" + ID + " " + options).split(" "))).isZero();
    assertThat(shell.err()).isEmpty();
    String sent = agent.requests().getLast();
    assertThat(sent).contains("new");
    assertThat(Pattern.compile("old-\\w+").matcher(sent).results().map(MatchResult::group))
        .containsExactly(kept.isEmpty() ? new String[0] : kept.split(" "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "acl token update -id=" + ID,
        "acl token update -accessor-id=" + ID + " -merge-policies -meta -format=json -token=t",
        "acl token update -id=" + ID + " -upgrade-legacy=false",
        "acl policy update -name=p",
        "acl policy update -id=" + ID + " -no-merge=false",
        "acl role update -id=" + ID,
        "operator autopilot set-config"
      })
  void refusesAnUpdateThatNamesNoChange(String command) {
    assertThat(shell.run(command.split(" "))).isOne();
    assertThat(shell.err()).contains("Nothing to update");
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"policy", "role"})
  void aNameBesideAnIdIsAChange(String kind) {
    agent.otherwise(200, "{\"ID\":\"" + ID + "\",\"Name\":\"old\"}");
    assertThat(shell.run("acl", kind, "update", "-id=" + ID, "-name=new")).isZero();
    assertThat(agent.requests().getLast()).startsWith("PUT").contains("\"Name\":\"new\"");
  }

  @Test
  void sendsIdentities() {
    agent.on("PUT /v1/acl/role", 200, "{}");
    assertThat(
            shell.run(
                "acl",
                "role",
                "create",
                "-name=r",
                "-service-identity=web:dc1,dc2",
                "-service-identity=db",
                "-node-identity=n:dc1"))
        .isZero();
    assertThat(agent.requests().getLast())
        .contains(
            "[{\"ServiceName\":\"web\",\"Datacenters\":[\"dc1\",\"dc2\"]},{\"ServiceName\":\"db\"}]",
            "[{\"NodeName\":\"n\",\"Datacenter\":\"dc1\"}]");
    assertThat(shell.run("acl", "role", "create", "-name=r", "-node-identity=n")).isOne();
    assertThat(shell.err()).contains("must be NODE:DATACENTER");
  }

  @ParameterizedTest
  @CsvSource({
    "master, agent_master",
    "recovery, agent_recovery",
    "default, default",
    "agent, agent",
    "dns, dns",
    "replication, replication"
  })
  void setsTheTokensOfTheAgent(String type, String path) {
    agent.on("PUT /v1/agent/token/" + path, 200, "");
    assertThat(shell.run("acl", "set-agent-token", type, "s")).isZero();
    assertThat(agent.requests())
        .containsExactly("PUT /v1/agent/token/" + path + " {\"Token\":\"s\"}");
  }
}
