package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Base64;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Logins with auth methods of the type `aws-iam`, against prepared answers of AWS.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AwsIamLoginTest {
  private static final String ACCOUNT = "arn:aws:iam::12:";
  private static final String QUERY = "Action=GetCallerIdentity&Version=2011-06-15";
  private static final String SIGNATURE =
      "AWS4-HMAC-SHA256 Credential=A/b, SignedHeaders=host;x-consul-iam-serverid, Signature=00";

  private final RunningApi api = RunningApi.secured();
  private final IdentityProvider aws = new IdentityProvider("EdDSA");
  private final String endpoints =
      ",'STSEndpoint':'" + aws.url + "/sts','IAMEndpoint':'" + aws.url + "/iam'";

  AwsIamLoginTest() throws IOException, GeneralSecurityException {}

  @AfterAll
  void close() {
    aws.close();
    api.close();
  }

  @BeforeEach
  void answerForARole() {
    aws.requests.clear();
    callerIs("arn:aws:sts::12:assumed-role/web/i-1", "AROA1:i-1");
    aws.on(
        "/iam",
        """
        <GetRoleResponse><GetRoleResult><Role><Path>/shop/</Path><RoleId>AROA1</RoleId>
        <Arn>arn:aws:iam::12:role/shop/web</Arn>
        <Tags><member><Key>team</Key><Value>blue</Value></member></Tags>
        </Role></GetRoleResult></GetRoleResponse>
        """);
  }

  private void callerIs(String arn, String id) {
    aws.on(
        "/sts",
        "<GetCallerIdentityResponse xmlns='https://sts.amazonaws.com/doc/2011-06-15/'>"
            + ("<GetCallerIdentityResult><Arn>" + arn + "</Arn><UserId>" + id + "</UserId>")
            + "</GetCallerIdentityResult></GetCallerIdentityResponse>");
  }

  private Answer manage(String path, String body) {
    return api.send(RunningApi.MANAGEMENT, "PUT", "/v1/acl/" + path, body.replace('\'', '"'));
  }

  private String method(String principal, String config, String bindName) {
    String name = "m" + api.index();
    String method =
        "{'Name':'%s','Type':'aws-iam','Config':{'BoundIAMPrincipalARNs':['%s']%s}}"
            .formatted(name, ACCOUNT + principal, config);
    assertThat(manage("auth-method", method).text()).contains("CreateIndex");
    String rule =
        "{'AuthMethod':'%s','BindType':'service','BindName':'%s','Selector':'account_id==`12`'}"
            .formatted(name, bindName);
    assertThat(manage("binding-rule", rule).text()).contains("ID");
    return name;
  }

  private static ObjectNode headers() {
    ObjectNode headers = JsonNodeFactory.instance.objectNode();
    headers.putArray("Authorization").add(SIGNATURE);
    return headers.put("X-Consul-IAM-ServerID", "prod").put("Content-Length", "43");
  }

  private static ObjectNode withEntity(String query) {
    return headers()
        .put("X-Consul-IAM-GetEntity-Method", "POST")
        .put("X-Consul-IAM-GetEntity-URL", "https://iam.amazonaws.com/")
        .put("X-Consul-IAM-GetEntity-Headers", headers().toString())
        .put("X-Consul-IAM-GetEntity-Body", query + "&Version=2010-05-08");
  }

  private String login(String method, ObjectNode headers) {
    return login(method, "https://sts.amazonaws.com/", headers, QUERY);
  }

  private String login(String method, String url, ObjectNode headers, String body) {
    Base64.Encoder base64 = Base64.getEncoder();
    ObjectNode token = JsonNodeFactory.instance.objectNode();
    token
        .put("iam_http_request_method", "POST")
        .put("iam_request_url", base64.encodeToString(url.getBytes(UTF_8)))
        .put("iam_request_headers", base64.encodeToString(headers.toString().getBytes(UTF_8)))
        .put("iam_request_body", base64.encodeToString(body.getBytes(UTF_8)));
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("AuthMethod", method).put("BearerToken", token.toString());
    Answer answer = api.send("", "POST", "/v1/acl/login", request.toString());
    return answer.status() + " " + answer.text();
  }

  @Test
  void logsInABoundRoleOrUserAndNobodyElse() {
    String roles = method("role/web", endpoints, "s-${entity_name}");
    assertThat(login(roles, headers())).startsWith("200").contains("s-web");
    assertThat(aws.requests).containsExactly("POST /sts " + SIGNATURE + " " + QUERY);

    callerIs(ACCOUNT + "user/staff/web", "AIDA1");
    assertThat(login(roles, headers())).startsWith("403").contains("user/web is not in Bound");
    assertThat(login(method("user/web", endpoints, "u"), headers())).startsWith("200");

    callerIs(ACCOUNT + "root", "12");
    assertThat(login(roles, headers())).startsWith("403");
    aws.on("/sts", "");
    assertThat(login(roles, headers())).startsWith("403").contains("AWS refuses");
  }

  @Test
  void usesThePathAndTheTagsOfTheCallerOnly() {
    String details = endpoints + ",'EnableIAMEntityDetails':true,'IAMEntityTags':['team']";
    String method = method("role/shop/*", details, "${entity_tags.team}");
    ObjectNode headers = withEntity("Action=GetRole&RoleName=web");
    assertThat(login(method, headers)).startsWith("200").contains("blue");
    assertThat(login(method("role/bank/*", details, "a"), headers)).startsWith("403");
    assertThat(login(method, headers())).contains("-aws-include-entity");
    assertThat(login(method, withEntity("Action=DeleteRole&RoleName=web"))).startsWith("403");

    callerIs("arn:aws:sts::12:assumed-role/other/i-1", "AROA2:i-1");
    assertThat(login(method, headers)).startsWith("403").contains("is not the caller");
  }

  @Test
  void sendsNoRequestThatCouldAskSomethingElseOrWasMeantForAnotherCluster() {
    String method = method("role/web", endpoints + ",'ServerIDHeaderValue':'prod'", "a");
    String unsigned = SIGNATURE.replace(";x-consul-iam-serverid", "");
    assertThat(login(method, "", headers(), QUERY + "&Action=AssumeRole")).startsWith("403");
    assertThat(login(method, headers().put("X-Amz-Target", "a"))).startsWith("403");
    assertThat(login(method, headers().put("X-Amz-Date", "a\r\nb: c"))).startsWith("403");
    assertThat(login(method, headers().put("X-Consul-IAM-ServerID", "dev"))).startsWith("403");
    assertThat(login(method, headers().put("Authorization", unsigned))).startsWith("403");
    assertThat(login(method, headers().put("authorization", unsigned))).startsWith("403");
    String twoLists = SIGNATURE.replace("A/b", "A/b\tSignedHeaders=host\tSignature=11");
    assertThat(login(method, headers().put("Authorization", twoLists))).startsWith("403");
    assertThat(aws.requests).isEmpty();
    assertThat(login(method, headers())).startsWith("200");
  }

  @ParameterizedTest
  @CsvSource({
    "http://sts.amazonaws.com/",
    "https://sts.amazonaws.com.example.org/",
    "https://sts.amazonaws.com@example.org/",
    "https://sts.s3.amazonaws.com/",
    "https://sts.s3-us-west-1.amazonaws.com/",
    "https://sts.amazonaws.com/?Action=AssumeRole"
  })
  void letsOnlyAwsAnswer(String url) {
    assertThat(login(method("role/web", "", "a"), url, headers(), QUERY))
        .isEqualTo("403 Permission denied: the URL in the bearer token is not that of AWS sts");
  }

  @Test
  void retriesAsOftenAsConfigured() {
    aws.on("/sts", "<!DOCTYPE a><a/>");
    assertThat(login(method("role/web", endpoints + ",'MaxRetries':2", "a"), headers()))
        .startsWith("500");
    assertThat(aws.requests).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {} | BoundIAMPrincipalARNs is required
          {'BoundIAMPrincipalARNs':['a*']} | only at the end
          {'BoundIAMPrincipalARNs':['a*b'],'EnableIAMEntityDetails':true} | only at the end
          {'BoundIAMPrincipalARNs':['a'],'IAMEntityTags':['b']} | needs EnableIAMEntityDetails
          """)
  void refusesConfigurationsThatCannotWork(String config, String message) {
    assertThat(
            manage("auth-method", "{'Name':'a','Type':'aws-iam','Config':" + config + "}").text())
        .contains(message);
  }
}
