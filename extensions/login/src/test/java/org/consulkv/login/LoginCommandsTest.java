package org.consulkv.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.autojoin.FakeAws;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoginCommandsTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"auth-method", "binding-rule"})
  void refusesUnknownFormatsBeforeSendingARequest(String kind) {
    for (String verb : new String[] {"list", "read", "create", "update"}) {
      assertThat(shell.run("acl", kind, verb, "-format=xml")).isOne();
      assertThat(shell.err()).contains("must be pretty or json");
    }
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"auth-method update -name=m", "binding-rule update -id=5f1c"})
  void refusesAnUpdateThatNamesNoChange(String command) {
    assertThat(shell.run(("acl " + command).split(" "))).isOne();
    assertThat(shell.err()).contains("Nothing to update");
    assertThat(agent.requests()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "-bind-name=builtin/node, true",
    "-bind-type=templated-policy, true",
    "-bind-name=builtin/dns, false",
    "-bind-type=role, false"
  })
  void aBindingRuleKeepsItsVariableWhileItNeedsOne(String option, boolean kept) {
    String id = "22222222-2222-4222-8222-222222222222";
    agent.otherwise(
        200,
        """
        {"ID":"%s","BindType":"templated-policy","BindName":"builtin/service",\
        "BindVars":{"Name":"web"}}\
        """
            .formatted(id));
    assertThat(shell.run("acl", "binding-rule", "update", "-id=" + id, option)).isZero();
    assertThat(agent.requests().getLast().contains("\"web\"")).isEqualTo(kept);
  }

  @Test
  void aBindingRuleBindsAServiceByDefault() {
    shell.run("acl", "binding-rule", "create", "-method=m", "-bind-name=n");

    assertThat(agent.requests()).singleElement().asString().contains("\"BindType\":\"service\"");
  }

  @Test
  void writesTheTokenOfALoginToAFileThatOnlyItsOwnerCanRead(@TempDir Path folder)
      throws IOException {
    agent.on("POST /v1/acl/login", 200, "{\"SecretID\":\"s\"}");
    Path jwt = Files.writeString(folder.resolve("jwt"), "a.b.c\n");
    Path sink = folder.resolve("token");
    assertThat(
            shell.run(
                "login",
                "-method=m",
                "-meta=k=v",
                "-bearer-token-file=" + jwt,
                "-token-sink-file=" + sink))
        .isZero();
    assertThat(agent.requests())
        .containsExactly(
            "POST /v1/acl/login"
                + " {\"AuthMethod\":\"m\",\"BearerToken\":\"a.b.c\",\"Meta\":{\"k\":\"v\"}}");
    assertThat(sink).hasContent("s");
    assertThat(Files.getPosixFilePermissions(sink)).hasSize(2);
    assertThat(shell.out()).isEmpty();
  }

  @Test
  void logsInWithASignedRequestForAws(@TempDir Path folder) throws IOException {
    agent.on("POST /v1/acl/login", 200, "{\"SecretID\":\"s\"}");
    String sink = "-token-sink-file=" + folder.resolve("token");
    assertThat(shell.run("login", "-method=m", sink, "-aws-region=r")).isOne();
    assertThat(shell.err()).contains("Missing '-aws-auto-bearer-token'");

    try (FakeAws aws = new FakeAws()) {
      shell
          .with("AWS_ENDPOINT_URL", aws.url())
          .with("AWS_ACCESS_KEY_ID", "KEY")
          .with("AWS_SECRET_ACCESS_KEY", "KEY-secret");
      assertThat(
              shell.run(
                  "login",
                  "-method=m",
                  sink,
                  "-aws-auto-bearer-token",
                  "-aws-region=r",
                  "-aws-include-entity"))
          .isZero();

      assertThat(aws.callers)
          .as("the request for the name of the entity")
          .containsExactly("KEY r sts");
    }
    assertThat(agent.requests().getFirst()).contains("iam_request_headers");
  }
}
