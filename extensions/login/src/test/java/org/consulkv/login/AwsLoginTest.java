package org.consulkv.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.autojoin.AwsLogin;
import org.consulkv.autojoin.FakeAws;
import org.consulkv.login.server.AuthMethods;
import org.consulkv.ports.SystemClock;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A server sends what a client has signed to a fake of AWS that verifies the signatures.
class AwsLoginTest {
  private final FakeAws aws = new FakeAws();

  AwsLoginTest() throws IOException {}

  @AfterEach
  void close() {
    aws.close();
  }

  private String login(Map<String, String> options, String arn) throws IOException {
    Map<String, String> all = new HashMap<>(options);
    all.put("server-id-header-value", "prod");
    Map<String, String> environment =
        Map.of(
            "AWS_ENDPOINT_URL", aws.url(),
            "AWS_REGION", "eu-west-1",
            "AWS_ACCESS_KEY_ID", "TEMP",
            "AWS_SECRET_ACCESS_KEY", "TEMP-secret",
            "AWS_SESSION_TOKEN", "TEMP-token");
    var config =
        new ConfigValue.Fields(
            Map.of(
                "BoundIAMPrincipalARNs", new ConfigValue.Items(List.of(new Text(arn))),
                "EnableIAMEntityDetails", new ConfigValue.Flag(all.containsKey("include-entity")),
                "ServerIDHeaderValue", new Text("prod"),
                "STSEndpoint", new Text(aws.url() + "/"),
                "IAMEndpoint", new Text(aws.url() + "/")));
    return new AuthMethods(new SystemClock(), new SystemRandomSource())
        .login(
            new AuthMethod("m", "aws-iam", "", "", Duration.ZERO, "", config, 0, 0),
            List.of(
                new BindingRule(AclJson.NO_ID, "", "m", "", "role", "${entity_name}", "", 0, 0)),
            AwsLogin.bearerToken(all, environment, new SystemClock()),
            "127.0.0.1")
        .getFirst()
        .bindName();
  }

  @Test
  void signsWithTheKeyOfTheFlagsForTheirRegion() throws IOException {
    Map<String, String> flags =
        Map.of("access-key-id", "KEY", "secret-access-key", "KEY-secret", "region", "ap-south-1");
    assertThat(login(flags, "arn:aws:iam::12:role/web")).isEqualTo("web");
    assertThat(aws.callers).containsExactly("KEY ap-south-1 sts");
  }

  @Test
  void embedsASignedRequestForItsOwnRole() throws IOException {
    assertThat(login(Map.of("include-entity", "true"), "arn:aws:iam::12:role/shop/*"))
        .isEqualTo("web");
    assertThat(aws.callers)
        .containsExactly("TEMP eu-west-1 sts", "TEMP eu-west-1 sts", "TEMP us-east-1 iam");
  }

  @Test
  void failsWithAWrongSecret() {
    assertThatThrownBy(() ->
            login(
                Map.of("access-key-id", "KEY", "secret-access-key", "x"),
                "arn:aws:iam::12:role/web"))
        .hasMessage("Permission denied: AWS refuses the signed request with status 401");
  }
}
