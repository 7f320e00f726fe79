package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.consulkv.server.Server;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Templated policies from the command line to the permission check, and the other flags for tokens
/// that are newer than Consul 1.10.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class TemplatedPoliciesTest {
  private final TestAgent agent =
      new TestAgent(
          """
          acl { enabled = true default_policy = "deny" }
          acl { tokens { initial_management = "root" default = "root" } }
          """);

  TemplatedPoliciesTest() throws IOException {
    Await.until(() -> agent.get("/v1/acl/policies").startsWith("200"));
  }

  @AfterAll
  void close() throws IOException {
    agent.close();
  }

  private String acl(String line) {
    return agent.consul(("acl " + line).split(" ", -1));
  }

  @Test
  void aTokenHasThePermissionsThatThePreviewShows() {
    Server server = agent.agent.server().orElseThrow();
    List<String> names = acl("templated-policy list").lines().toList();
    assertThat(names).hasSize(6);
    for (String name : names) {
      String variable =
          acl("templated-policy read -name=" + name).contains("{{.Name}}") ? " -var=name:web" : "";
      String rules = acl("templated-policy preview -name=" + name + variable).split("Rules:", 2)[1];
      String secret = UUID.randomUUID().toString();
      assertThat(acl("token create -secret=" + secret + " -templated-policy=" + name + variable))
          .contains("Templated Policies:");
      assertThat(rules).contains("service_prefix");
      assertThat(
              server
                  .capability(AclResolver.class)
                  .resolve(server.reads().snapshot(), secret)
                  .authorizer())
          .isEqualTo(Authorizer.of(RuleParser.parse(rules), false));
    }
  }

  /// Creates a token, and returns the flag that selects it.
  private String token(String links) {
    UUID id = UUID.randomUUID();
    assertThat(acl("token create -accessor=" + id + " " + links)).contains("SecretID");
    return "-accessor-id=" + id;
  }

  @Test
  void anUpdateKeepsTheLinksThatItDoesNotName() {
    String update =
        "token update " + token("-service-identity=first -templated-policy=builtin/dns");
    assertThat(acl(update + " -append-service-identity=second -append-node-identity=host:dc1"))
        .contains("first", "second", "host");
    assertThat(acl(update + " -append-policy-name=global-management -service-identity=third"))
        .contains("global-management", "third", "host")
        .doesNotContain("first");
    assertThat(acl(update + " -append-templated-policy=builtin/node -var=name:a"))
        .contains("builtin/dns", "builtin/node a");
    assertThat(acl(update + " -replace-templated-policy=builtin/dns"))
        .contains("builtin/dns", "third")
        .doesNotContain("builtin/node");
    assertThat(acl(update + " -service-identity=a -append-service-identity=b"))
        .contains("Cannot both set and append");
    assertThat(acl(update + " -append-templated-policy=a -replace-templated-policy=b"))
        .contains("Cannot combine");
  }

  @Test
  void readsTemplatedPoliciesFromFiles(@TempDir Path directory) throws IOException {
    Path hcl =
        Files.writeString(
            directory.resolve("several.hcl"),
            """
            TemplatedPolicy "builtin/service" { Name = "web" }
            TemplatedPolicy "builtin/service" { name = "api" }
            TemplatedPolicy "builtin/dns" {}
            """);
    Path json =
        Files.writeString(
            directory.resolve("one.json"),
            "{\"templatedPolicy\": {\"builtin/node\": [{\"Name\": \"host\"}]}}");
    String update = "token update " + token("-service-identity=kept -templated-policy-file=" + hcl);

    assertThat(acl(update + " -append-templated-policy-file=" + json))
        .contains("builtin/service web", "builtin/service api", "builtin/dns", "builtin/node host");
    assertThat(acl(update + " -replace-templated-policy-file=" + json))
        .contains("kept", "builtin/node host")
        .doesNotContain("builtin/service");
    assertThat(acl("role create -name=file -templated-policy-file=" + json))
        .contains("builtin/node host");
    assertThat(acl("templated-policy preview -file=" + json)).contains("node \"host\"");
    assertThat(acl("templated-policy preview -file=" + hcl)).contains("exactly one");
  }

  @ParameterizedTest
  @CsvSource({
    "'', at least one TemplatedPolicy",
    "{, unexpected end",
    "{x}, At 1:",
    "TemplatedPolicy { Name = \"a\" }, a block with the name of a template",
    "Policy {}, unknown field \"Policy\"",
    "{\"TemplatedPolicy\": null}, TemplatedPolicy must be an object",
    "TemplatedPolicy \"builtin/node\" { Name = 1 }, Name must be one string",
    "TemplatedPolicy \"builtin/node\" { Node = \"a\" }, unknown variable \"Node\""
  })
  void refusesInvalidFiles(String content, String message, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("policies"), content);

    assertThat(acl("token create -templated-policy-file=" + file))
        .startsWith("1 ")
        .contains(file.toString(), message);
  }

  @ParameterizedTest
  @CsvSource({
    "@, key \"a\" {, Check the rules in",
    "@, key \"a\" {}, Check the rules in",
    "'', '', use -rules=@"
  })
  void namesTheFileOfInvalidRules(
      String prefix, String content, String hint, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("rules.hcl"), content);

    assertThat(acl("policy create -name=invalid -rules=" + prefix + file))
        .startsWith("1 ")
        .contains(hint, file.toString());
  }

  @Test
  void warnsOfMisspelledRulesWhenAPolicyIsCreatedOrUpdated(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("rules.hcl");
    Files.writeString(file, "\nkeys_prefix \"a\" { policy = \"read\" }\n\"nöde\" = 1");

    for (String command : List.of("create", "update")) {
      assertThat(acl("policy " + command + " -name=misspelled -rules=@" + file))
          .contains("ID:", "Warning: line 2: \"keys_prefix\"", "did you mean \"key_prefix\"?")
          .contains("Warning: line 3: \"n?de\"");
    }
  }

  @Test
  void refusesADenialWithoutEffectWhenAPolicyIsCreatedOrUpdated(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("rules.hcl");
    Files.writeString(file, "key_prefix \"/secret/\" { policy = \"deny\" }");
    assertThat(acl("policy create -name=unchanged -rules=acl=\"read\"")).contains("ID:");

    for (String command : List.of("create -name=refused", "update -name=unchanged")) {
      assertThat(acl("policy " + command + " -rules=@" + file))
          .startsWith("1 ")
          .contains("line 1", "write key_prefix \"secret/\"");
    }
    assertThat(acl("policy list")).doesNotContain("refused");
    assertThat(acl("policy read -name=unchanged")).doesNotContain("secret/");
  }

  @Test
  void anExpandedTokenShowsTheRulesOfItsRoles() {
    assertThat(acl("role create -name=admin -policy-name=global-management")).contains("ID:");
    String token = token("-service-identity=web");
    assertThat(acl("token update -append-role-name=admin " + token)).contains(" - admin");
    assertThat(acl("token read " + token)).contains("admin").doesNotContain("key_prefix");
    assertThat(acl("token read -expanded " + token))
        .contains("key_prefix", "Default Policy:   deny");
  }

  @Test
  void setsEachTokenOfTheAgent() {
    for (String type : List.of("dns", "agent", "replication", "config_file_service_registration")) {
      assertThat(acl("set-agent-token " + type + " root")).contains("set successfully");
    }
  }

  @Test
  void findsBuiltInPoliciesByTheirNamesAsIds() {
    assertThat(acl("policy read -id=builtin/global-read-only")).contains("acl = \"read\"");
    assertThat(acl("policy read -id=0000")).contains("acl = \"write\"");
  }

  @Test
  void clonesAndDeletesByAccessorId() {
    String token = token("-service-identity=original");
    assertThat(acl("token clone " + token)).contains("original");
    assertThat(acl("token delete " + token)).contains("deleted successfully");
  }

  @ParameterizedTest
  @CsvSource({
    "templated-policy read -name=other, Invalid templated policy Name",
    "templated-policy preview -name=builtin/node, invalid Name",
    "templated-policy preview -name=builtin/dns -var=name:a, invalid Name",
    "templated-policy preview -name=builtin/node -var=name:a\"b, invalid Name",
    "token create -templated-policy=builtin/node -var=other:a, must be name:VALUE",
    "token create -templated-policy-file=missing, no such file",
    "templated-policy preview -file=a -name=b, Cannot combine",
    "token delete -id=a -accessor-id=b, Cannot combine",
    "token read -self -expanded, Cannot combine",
    "role create -name=r -service-identity=a -var=name:a, requires exactly one"
  })
  void refusesInvalidNamesAndVariables(String line, String message) {
    assertThat(acl(line)).startsWith("1 ").contains(message);
  }
}
