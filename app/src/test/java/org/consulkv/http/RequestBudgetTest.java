package org.consulkv.http;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.security.acl.PolicyOperations;
import org.consulkv.state.acl.Token;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestBudgetTest {
  private static final String ROOT = RunningApi.MANAGEMENT;
  private static final String NEEDS_TOKEN = "needs a token with permissions";

  /// Malformed, so that a response with status 400 shows that it was parsed.
  private static final String LARGE = " ".repeat(100_000) + "x";

  private final RunningApi api = RunningApi.secured();

  @AfterAll
  void close() {
    api.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"catalog/register", "txn", "config", "session/create", "agent/service/register"})
  void parsesLargeBodiesOnlyForTokensWithPermissions(String path) {
    String useless = api.token("key_prefix \"\" { policy = \"deny\" }");
    String reader = api.token("key \"a\" { policy = \"read\" }");
    String operator = api.token("operator = \"read\"");
    for (String body : List.of(LARGE, "x" + "{},".repeat(5_000))) {
      assertRefused(api.send("", "PUT", "/v1/" + path, body), 403, NEEDS_TOKEN);
      assertRefused(api.send(useless, "PUT", "/v1/" + path, body), 403, NEEDS_TOKEN);
      assertRefused(api.send("unknown", "PUT", "/v1/" + path, body), 403, "ACL not found");
      assertRefused(api.send(reader, "PUT", "/v1/" + path, body), 400, "invalid character");
      assertRefused(api.send(operator, "PUT", "/v1/" + path, body), 400, "invalid character");
    }
  }

  @Test
  void readPermissionsOfTheAnonymousTokenAreNotEnough() {
    try (RunningApi own = RunningApi.secured()) {
      grantToAnonymous(own, "read");
      assertRefused(own.send("", "PUT", "/v1/txn", LARGE), 403, NEEDS_TOKEN);
      assertRefused(own.send(Token.ANONYMOUS_SECRET, "PUT", "/v1/txn", LARGE), 403, NEEDS_TOKEN);
      grantToAnonymous(own, "write");
      assertThat(own.send("", "PUT", "/v1/kv/a", LARGE).status()).isEqualTo(200);
    }
  }

  private static void grantToAnonymous(RunningApi to, String access) {
    String rules = "key_prefix \"\" { policy = \"" + access + "\" }";
    to.server
        .gateway()
        .execute(
            Envelope.ofSystem(),
            new PolicyOperations.Create(
                new PolicyOperations.NewPolicy("", access, "", rules, List.of())))
        .join();
    String body = "{\"Policies\":[{\"Name\":\"" + access + "\"}]}";
    assertThat(to.send(ROOT, "PUT", "/v1/acl/token/" + Token.ANONYMOUS.text(), body).status())
        .isEqualTo(200);
  }

  @Test
  void routesWithoutPermissionsHaveTheSmallBudget() {
    assertRefused(api.send(ROOT, "POST", "/v1/acl/login", LARGE), 413, "max size: 65536");
    assertRefused(api.send("", "PUT", "/v1/acl/bootstrap", "[0,".repeat(3_000)), 413, "values");
  }

  @Test
  void countsTheQueryTowardsTheBudget() {
    String target = "/v1/catalog/nodes?filter=Node==" + "a".repeat(100_000);
    assertRefused(api.send("", "GET", target, ""), 403, NEEDS_TOKEN);
    assertThat(api.send(ROOT, "GET", target, "").status()).isEqualTo(200);
  }

  @Test
  void clientAgentsForwardLargeBodiesOnlyForTokensWithPermissions() throws IOException {
    var acl = new AclSettings(true, false, "dc1", ROOT);
    try (var cluster = new ForwardingCluster(acl, "acl { enabled = true }");
        RawClient client = cluster.toClientAgent()) {
      assertRefused(client.put("/v1/kv/a", LARGE).answer(), 403, NEEDS_TOKEN);
      assertThat(cluster.network.calls()).doesNotContain("api");
      assertThat(client.put("/v1/kv/a?token=" + ROOT, LARGE.repeat(4)).answer().status())
          .isEqualTo(200);
    }
  }

  @Test
  void limitsWhatIsBuiltForEveryCaller() {
    String checks = "{\"Checks\":[" + "{},".repeat(600_000) + "{}]}";
    assertRefused(api.send(ROOT, "PUT", "/v1/catalog/register", checks), 400, "32768 values");
    assertRefused(api.send(ROOT, "PUT", "/v1/config", "[".repeat(101)), 400, "nesting depth");
    assertRefused(api.send(ROOT, "GET", "/v1/kv/a?" + "a&".repeat(1001), ""), 400, "parameters");
  }

  @Test
  void doesNotReportAnOversizedRegistrationAsAServerError() {
    String node = "{\"Node\":\"a\",\"Address\":\"10.0.0.1\",";
    String checks = node + "\"Checks\":[" + "{},".repeat(1024) + "{}]}";
    String tags =
        node + "\"Service\":{\"Service\":\"s\",\"Tags\":[" + "\"a\",".repeat(16_384) + "\"a\"]}}";
    assertRefused(api.send(ROOT, "PUT", "/v1/catalog/register", checks), 400, "1024 checks");
    assertRefused(api.send(ROOT, "PUT", "/v1/catalog/register", tags), 400, "16384 tags");
  }

  @Test
  void refersToNoSettingForAFixedLimit() {
    assertThat(api.send(ROOT, "POST", "/v1/acl/login", LARGE).text()).endsWith("65536 bytes.");
  }

  @Test
  void limitsTheProblemsThatAreListedForAConfigurationEntry() {
    String unknown =
        IntStream.range(0, 3000).mapToObj(i -> "\"a" + i + "\":1").collect(joining(","));
    String body =
        "{\"Kind\":\"service-resolver\",\"Subsets\":{\"%s\":{%s}}}"
            .formatted("a".repeat(30_000), unknown);
    Answer answer = api.send("", "PUT", "/v1/config", body);
    assertRefused(answer, 400, "3000 errors occurred");
    assertThat(answer.text()).hasSizeLessThan(body.length());
  }

  @Test
  void limitsHeaderFieldsAndTheirContinuationLines() throws IOException {
    String start = "GET /v1/status/leader HTTP/1.1\r\nHost: a\r\n";
    try (RawClient client = api.client()) {
      for (int i = 0; i < 2; i++) {
        assertThat(client.send(start + "a:\r\n".repeat(255) + "\r\n").answer().status())
            .isEqualTo(200);
      }
      assertThat(client.send(start + "a:\r\n".repeat(256) + "\r\n").answer().status())
          .isEqualTo(431);
    }
    try (RunningApi patient = new RunningApi("http_config { read_header_timeout = \"1h\" }");
        RawClient client = patient.client()) {
      assertThat(client.send(start + "a: b\r\n" + " c\r\n".repeat(600)).ended()).isTrue();
    }
  }

  @Test
  void limitsTheRulesThatATextExpandsTo() {
    String rules = "{\"policy\":\"read\"},".repeat(100) + "{\"policy\":\"read\"}";
    String repeated = "{\"key\":{\"" + "a".repeat(49_000) + "\":[" + rules + "]}}";
    String path = "/v1/acl/rules/translate";
    assertRefused(api.send(ROOT, "POST", path, repeated), 400, "repeat the name");
    assertRefused(api.send(ROOT, "POST", path, "a{}".repeat(50_001)), 400, "50000 values");
    assertRefused(api.send(ROOT, "POST", path, "a=" + "1".repeat(101) + "f"), 400, "too long");
  }

  private static void assertRefused(Answer answer, int status, String message) {
    assertThat(answer.text()).contains(message);
    assertThat(answer.status()).isEqualTo(status);
  }
}
