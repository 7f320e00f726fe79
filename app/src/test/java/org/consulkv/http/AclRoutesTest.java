package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AclRoutesTest {
  private static final String NOBODY = "8b2e5c7a-1111-2222-3333-444455556666";

  private final RunningApi api = RunningApi.secured();

  @AfterAll
  void close() {
    api.close();
  }

  private Answer send(String token, String method, String path, String body) throws IOException {
    try (RawClient client = api.client()) {
      byte[] bytes = body.getBytes(UTF_8);
      String head =
          method
              + " "
              + path
              + " HTTP/1.1\r\nHost: a\r\n"
              + (token.isEmpty() ? "" : "X-Consul-Token: " + token + "\r\n")
              + "Content-Length: "
              + bytes.length
              + "\r\n\r\n";
      return client.send(head).send(bytes).answer();
    }
  }

  private JsonNode manage(String method, String path, String body) throws IOException {
    Answer answer = send(RunningApi.MANAGEMENT, method, path, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return new ObjectMapper().readTree(answer.text());
  }

  private String tokenWith(String name, String rules) throws IOException {
    manage(
        "PUT",
        "/v1/acl/policy",
        "{\"Name\":\"" + name + "\",\"Rules\":\"" + rules.replace("\"", "\\\"") + "\"}");
    return manage("PUT", "/v1/acl/token", "{\"Policies\":[{\"Name\":\"" + name + "\"}]}")
        .get("SecretID")
        .stringValue();
  }

  /// Clients read, change and write whole entries.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          token | AccessorID | {"Description":"é","Local":true,"ServiceIdentities":[{"ServiceName":"web"}]}
          token | AccessorID | {"TemplatedPolicies":[{"TemplateName":"builtin/service","TemplateVariables":{"Name":"a"},"Datacenters":["dc1"]},{"TemplateName":"builtin/dns"}]}
          token | AccessorID | {"NodeIdentities":[{"NodeName":"n","Datacenter":"dc1"}],"ExpirationTime":null,"Policies":null}
          policy | ID | {"Name":"whole","Rules":"key \\"a\\" { policy = \\"read\\" }","Datacenters":["dc1","dc2"]}
          role | ID | {"Name":"whole","ServiceIdentities":[{"ServiceName":"web","Datacenters":["dc1"]}]}
          auth-method | Name | {"Name":"whole","Type":"jwt","MaxTokenTTL":"1h","DisplayName":"x","Config":{"JWKSURL":"https://a/b","ClaimMappings":{"/a/b":"c"}}}
          """)
  void takesBackWhatItReturned(String kind, String id, String body) throws IOException {
    JsonNode created = manage("PUT", "/v1/acl/" + kind, body);
    String path = "/v1/acl/" + kind + "/" + created.get(id).stringValue();
    assertThat(manage("GET", path, "")).isEqualTo(created);
    JsonNode updated = manage("PUT", path, created.toString());
    assertThat(updated.get("Hash")).isEqualTo(created.get("Hash"));
    assertThat(updated.get("ModifyIndex").longValue())
        .isGreaterThan(created.get("ModifyIndex").longValue());
    assertThat(manage("DELETE", path, "").booleanValue()).isTrue();
    assertThat(send(RunningApi.MANAGEMENT, "GET", path, "").status()).isIn(403, 404);
  }

  @Test
  void findsPoliciesAndRolesByName() throws IOException {
    JsonNode policy = manage("PUT", "/v1/acl/policy", "{\"Name\":\"By-Name\"}");
    assertThat(manage("GET", "/v1/acl/policy/name/by-name", "")).isEqualTo(policy);
    JsonNode role =
        manage("PUT", "/v1/acl/role", "{\"Name\":\"r\",\"Policies\":[{\"Name\":\"by-name\"}]}");
    assertThat(manage("GET", "/v1/acl/role/name/R", "")).isEqualTo(role);
    assertThat(manage("GET", "/v1/acl/roles?policy=" + policy.get("ID").stringValue(), ""))
        .containsExactly(role);
    assertThat(manage("GET", "/v1/acl/roles?policy=" + NOBODY, "")).isEmpty();
  }

  @Test
  void hidesSecretsFromThoseWhoMayOnlyRead() throws IOException {
    String reader = tokenWith("reader", "acl = \"read\"");
    for (String path : new String[] {"/v1/acl/tokens", "/v1/acl/tokens?index=1"}) {
      Answer answer = send(reader, "GET", path, "");
      assertThat(answer.status()).isEqualTo(200);
      assertThat(answer.text())
          .contains("hidden")
          .doesNotContain(reader, '"' + RunningApi.MANAGEMENT + '"');
    }
    assertThat(send(reader, "GET", "/v1/acl/token/self", "").text()).contains(reader);
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /v1/acl/tokens",
    "GET, /v1/acl/policies",
    "GET, /v1/acl/roles",
    "GET, /v1/acl/auth-methods",
    "GET, /v1/acl/binding-rules",
    "GET, /v1/acl/token/" + NOBODY,
    "PUT, /v1/acl/token",
    "PUT, /v1/acl/token/" + NOBODY,
    "PUT, /v1/acl/token/" + NOBODY + "/clone",
    "DELETE, /v1/acl/token/" + NOBODY,
    "PUT, /v1/acl/policy",
    "DELETE, /v1/acl/policy/" + NOBODY,
    "PUT, /v1/acl/role",
    "PUT, /v1/acl/auth-method",
    "DELETE, /v1/acl/auth-method/x",
    "PUT, /v1/acl/binding-rule",
  })
  void refusesWhoMayNot(String method, String path) throws IOException {
    long before = api.index();
    String body = method.equals("PUT") ? "{}" : "";
    Answer anonymous = send("", method, path, body);
    assertThat(anonymous.status()).isEqualTo(403);
    assertThat(anonymous.text())
        .matches("Permission denied: .*token lacks permission 'acl:(read|write)'");
    Answer unknown = send(NOBODY, method, path, body);
    assertThat(unknown.status()).isEqualTo(403);
    assertThat(unknown.text()).isEqualTo("ACL not found");
    assertThat(api.index()).isEqualTo(before);
  }

  @Test
  void showsTheContentOfPoliciesAndRolesIfAsked() throws IOException {
    manage("PUT", "/v1/acl/policy", "{\"Name\":\"ex1\",\"Rules\":\"operator = \\\"read\\\"\"}");
    manage("PUT", "/v1/acl/role", "{\"Name\":\"ex2\",\"Policies\":[{\"Name\":\"ex1\"}]}");
    JsonNode token =
        manage(
            "PUT",
            "/v1/acl/token",
            "{\"Policies\":[{\"Name\":\"ex1\"}],\"Roles\":[{\"Name\":\"ex2\"}]}");
    JsonNode expanded =
        manage("GET", "/v1/acl/token/" + token.get("AccessorID").stringValue() + "?expanded", "");
    assertThat(expanded.get("ExpandedPolicies")).hasSize(1);
    assertThat(expanded.at("/ExpandedPolicies/0/Rules").stringValue()).contains("operator");
    assertThat(expanded.at("/ExpandedRoles/0/Name").stringValue()).isEqualTo("ex2");
  }

  @Test
  void listsTheTokensOfAService() throws IOException {
    JsonNode token =
        manage("PUT", "/v1/acl/token", "{\"ServiceIdentities\":[{\"ServiceName\":\"only\"}]}");
    assertThat(manage("GET", "/v1/acl/tokens?servicename=only", "")).containsExactly(token);
    assertThat(manage("GET", "/v1/acl/tokens?servicename=onl", "")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          token/NOBODY | {"AccessorID":"8b2e5c7a-1111-2222-3333-444455556667"} | 400 | do not match
          policy/NOBODY | {"ID":"8b2e5c7a-1111-2222-3333-444455556667"} | 400 | do not match
          role/NOBODY | {"ID":"x"} | 400 | do not match
          role | {"ID":"x"} | 400 | Cannot specify the ID
          role/x | {} | 500 | UUID must be 36 characters
          token | {"ExpirationTime":"tomorrow"} | 400 | ExpirationTime
          token | {"Policies":{}} | 400 | cannot unmarshal object
          auth-method | {"Name":"a","Type":"saml"} | 500 | Type should be one of
          binding-rule | {"ID":"x"} | 400 | not a valid UUID
          """)
  void refusesMalformedBodies(String path, String body, int status, String reason)
      throws IOException {
    Answer answer =
        send(RunningApi.MANAGEMENT, "PUT", "/v1/acl/" + path.replace("NOBODY", NOBODY), body);
    assertThat(answer.text()).contains(reason);
    assertThat(answer.status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /v1/acl/list",
    "GET, /v1/acl/info/x",
    "PUT, /v1/acl/create",
    "PUT, /v1/acl/update",
    "PUT, /v1/acl/clone/x",
    "PUT, /v1/acl/destroy/x"
  })
  void saysThatLegacyEndpointsAreGone(String method, String path) throws IOException {
    assertThat(send(RunningApi.MANAGEMENT, method, path, "").status()).isEqualTo(410);
  }

  @Test
  void answersWhatTheCallerMayDo() throws IOException {
    String token = tokenWith("asks", "key_prefix \"a\" { policy = \"list\" }");
    String body =
        """
        [{"Resource":"key","Segment":"ab","Access":"list"},
         {"Resource":"key","Segment":"ab","Access":"write"},
         {"Resource":"acl","Access":"read"}]\
        """;
    JsonNode answers =
        new ObjectMapper().readTree(send(token, "POST", "/v1/internal/acl/authorize", body).text());
    assertThat(answers)
        .extracting(it -> it.get("Allow").booleanValue())
        .containsExactly(true, false, false);
  }

  @Test
  void translatesOldRules() throws IOException {
    String rules = "key \"a\" { policy = \"read\" }";
    assertThat(send("", "POST", "/v1/acl/rules/translate", rules).status()).isEqualTo(403);
    Answer answer = send(RunningApi.MANAGEMENT, "POST", "/v1/acl/rules/translate", rules);
    assertThat(answer.text()).isEqualTo("key_prefix \"a\" {\n  policy = \"read\"\n}");
  }
}
