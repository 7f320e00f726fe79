package org.consulkv.autojoin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AwsInstancesTest {
  private final FakeAws aws;
  private final Map<String, String> variables = new HashMap<>();
  @TempDir Path home;

  AwsInstancesTest() throws IOException {
    aws = new FakeAws();
  }

  @AfterEach
  void stop() {
    aws.close();
  }

  /// The case `get-vanilla` of the test suite that AWS publishes.
  @Test
  void signsLikeTheExampleOfAws() throws IOException {
    PlatformRequest signed =
        AwsSignature.sign(
            PlatformRequest.get("https://example.amazonaws.com/", Map.of()),
            new AwsCredentials("AKIDEXAMPLE", "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY", ""),
            "us-east-1",
            "service",
            Instant.parse("2015-08-30T12:36:00Z"));
    assertThat(signed.headers().get("authorization"))
        .endsWith("=5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31");
  }

  @Test
  void listsTheAddressesOfAllPagesByType() {
    assertThat(addresses("")).containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(addresses("addr_type=public_v4")).containsExactly("192.0.2.1");
    assertThat(addresses("addr_type=public_v6")).containsExactly("2001:db8::1", "2001:db8::2");
  }

  @Test
  void listsTheTasksOfEcsWithTheTag() {
    assertThat(addresses("service=ecs")).containsExactly("10.1.0.1");
    assertThatThrownBy(() -> addresses("service=ecs ecs_cluster=other"))
        .hasMessage("provider=aws: no addresses found");
  }

  /// Each step adds a source that takes precedence over all earlier ones.
  @Test
  void findsRegionAndCredentialsInTheUsualOrder() throws IOException {
    assertThat(caller("")).isEqualTo("TEMPINSTANCE ap-south-1 ec2");

    variables.put("ECS_CONTAINER_METADATA_URI_V4", aws.url() + "/v4");
    variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", aws.url() + "/container");
    variables.put("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", write("pod", "pod\n"));
    assertThat(caller("")).isEqualTo("TEMPTASK us-west-2 ec2");

    write(
        ".aws/credentials",
        "[default]\naws_access_key_id = FILE\naws_secret_access_key=FILE-secret");
    write(
        ".aws/config",
        """
        [default]
        region=eu-west-1
        [profile ops]
        region=eu-west-2
        role_arn=OPS
        source_profile=default
        """);
    assertThat(caller("")).isEqualTo("FILE eu-west-1 ec2");

    variables.put("AWS_PROFILE", "ops");
    assertThat(caller("")).isEqualTo("TEMPOPS eu-west-2 ec2");
    assertThat(aws.callers).contains("FILE eu-west-2 sts");

    variables.putAll(Map.of("AWS_ROLE_ARN", "WEB", "AWS_REGION", "eu-west-3"));
    variables.put("AWS_WEB_IDENTITY_TOKEN_FILE", write("jwt", "jwt\n"));
    assertThat(caller("")).isEqualTo("TEMPWEB eu-west-3 ec2");

    variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "ENV", "AWS_SECRET_ACCESS_KEY", "ENV-secret"));
    assertThat(caller("")).isEqualTo("ENV eu-west-3 ec2");

    assertThat(
            caller(
                "region=sa-east-1 access_key_id=TEMP secret_access_key=TEMP-secret"
                    + " session_token=TEMP-token"))
        .isEqualTo("TEMP sa-east-1 ec2");
  }

  @Test
  void reportsARefusalWithoutCredentials() {
    assertThatThrownBy(
            () -> addresses("access_key_id=TEMP secret_access_key=wrong session_token=TEMP-token"))
        .hasMessageMatching("provider=aws: [\\d.:]+ responded with status 401: AuthFailure");
  }

  @Test
  void sendsTheTokenOfAContainerToNoOtherHostWithoutTls() {
    variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://192.0.2.1/credentials");
    assertThatThrownBy(() -> addresses("")).hasMessageContaining("https or a local address");
  }

  private String write(String name, String text) throws IOException {
    Files.createDirectories(home.resolve(".aws"));
    return Files.writeString(home.resolve(name), text).toString();
  }

  private String caller(String settings) {
    assertThat(addresses(settings)).isNotEmpty();
    return aws.callers.getLast();
  }

  private List<String> addresses(String settings) {
    variables.put("HOME", home.toString());
    variables.put("AWS_ENDPOINT_URL", aws.url());
    variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", aws.url());
    String entry = "provider=aws tag_key=role tag_value=\"consul server\" " + settings;
    return new AddressDiscovery(variables, new VirtualTime())
        .addresses(AutoJoinEntry.parse(entry).orElseThrow());
  }
}
