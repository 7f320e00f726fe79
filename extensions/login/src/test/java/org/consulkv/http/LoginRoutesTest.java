package org.consulkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.http.route.Routes;
import org.consulkv.login.routes.LoginRoutes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoginRoutesTest {
  /// Valid until the year 2096.
  private static final String CLAIMS =
      "{\"iss\":\"i\",\"aud\":[\"x\",\"consul\"],\"name\":\"web\",\"groups\":[\"dev\"],"
          + "\"org\":{\"team\":\"blue\"},\"nbf\":1600000000,\"exp\":4000000000}";

  private final RunningApi api = RunningApi.secured();

  @AfterAll
  void close() {
    api.close();
  }

  private Answer send(String token, String method, String path, String body) throws IOException {
    try (RawClient client = api.client()) {
      return client
          .send(
              method
                  + " "
                  + path
                  + " HTTP/1.1\r\nHost: a\r\nX-Consul-Token: "
                  + token
                  + "\r\nContent-Length: "
                  + body.getBytes(UTF_8).length
                  + "\r\n\r\n")
          .send(body.getBytes(UTF_8))
          .answer();
    }
  }

  @Test
  void refusesEveryRouteWhileAccessControlIsDisabled() {
    Routes routes = new Routes();
    LoginRoutes.addTo(routes);
    List<String> requests =
        new ArrayList<>(
            List.of(
                "GET /v1/acl/auth-methods",
                "PUT /v1/acl/auth-method",
                "DELETE /v1/acl/auth-method/a",
                "GET /v1/acl/binding-rules",
                "PUT /v1/acl/binding-rule",
                "GET /v1/acl/binding-rule/a"));
    routes
        .all()
        .forEach(
            route -> route.methods().forEach(it -> requests.add(it.name() + " " + route.path())));

    try (RunningApi open = new RunningApi()) {
      for (String request : requests) {
        String[] words = request.split(" ", 2);
        Answer answer = open.send("", words[0], words[1], "");
        assertThat(answer.status() + " " + answer.text())
            .as(request)
            .isEqualTo("401 ACL support disabled");
      }
    }
  }

  private void manage(String path, String body) throws IOException {
    Answer answer = send(RunningApi.MANAGEMENT, "PUT", path, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  private Answer login(String method, String jwt) throws IOException {
    return send(
        "",
        "POST",
        "/v1/acl/login",
        "{\"AuthMethod\":\""
            + method
            + "\",\"BearerToken\":\""
            + jwt
            + "\",\"Meta\":{\"a\":\"b\"}}");
  }

  /// Creates an auth method and returns its name, which is unique.
  private String method(String settings, String config) throws IOException {
    String name = "m-" + api.index();
    manage(
        "/v1/acl/auth-method",
        "{\"Name\":\"" + name + "\"," + settings + ",\"Config\":{" + config + "}}");
    return name;
  }

  private void bind(String method, String type, String name, String selector) throws IOException {
    manage(
        "/v1/acl/binding-rule",
        new ObjectMapper()
            .createObjectNode()
            .put("AuthMethod", method)
            .put("BindType", type)
            .put("BindName", name)
            .put("Selector", selector)
            .toString());
  }

  private String jwtMethod(String keys) throws IOException {
    String method =
        method(
            "\"Type\":\"jwt\",\"MaxTokenTTL\":\"1h\"",
            keys
                + ",\"BoundAudiences\":[\"consul\"],\"ClaimMappings\":{\"name\":\"name\",\"/org/team\":\"team\"},"
                + "\"ListClaimMappings\":{\"groups\":\"groups\"}");
    bind(method, "service", "svc-${value.name}", "");
    return method;
  }

  private static JsonNode token(Answer answer) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return new ObjectMapper().readTree(answer.text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"RS256", "PS256", "ES256", "EdDSA"})
  void logsInWithAJwtThatAConfiguredKeySigned(String algorithm)
      throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider(algorithm)) {
      String method =
          jwtMethod(
              "\"JWTSupportedAlgs\":[\""
                  + algorithm
                  + "\"],\"JWTValidationPubKeys\":[\""
                  + provider.pem()
                  + "\"]");
      JsonNode token = token(login(method, provider.sign(CLAIMS)));
      assertThat(token.get("Description").stringValue())
          .isEqualTo("token created via login: {\"a\":\"b\"}");
      assertThat(token.get("Local").booleanValue()).isTrue();
      assertThat(token.get("AuthMethod").stringValue()).isEqualTo(method);
      assertThat(token.has("ExpirationTime")).isTrue();
      assertThat(token.at("/ServiceIdentities/0/ServiceName").stringValue()).isEqualTo("svc-web");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"role", "policy"})
  void bindsANameFromAClaimOnlyInItsStoredSpelling(String type)
      throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      String method = jwtMethod("\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      for (String name : List.of("admin", "green", "fixed")) {
        manage("/v1/acl/" + type, "{\"Name\":\"" + name + "\"}");
      }
      bind(method, type, "${value.team}", "value.team != admin");
      bind(method, type, "FIXED", "");

      assertThat(login(method, provider.sign(CLAIMS.replace("blue", "green"))).text())
          .contains("green", "fixed");
      assertThat(login(method, provider.sign(CLAIMS.replace("blue", "ADMIN"))).text())
          .contains("fixed")
          .doesNotContain("admin");
    }
  }

  @Test
  void acceptsANewKeyAtOnce() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      provider.publishKeys();
      String method = jwtMethod("\"JWKSURL\":\"" + provider.url + "/keys\"");
      String withOldKey = provider.sign(CLAIMS);
      token(login(method, withOldKey));

      provider.rotateKeys();
      provider.publishKeys();
      token(login(method, provider.sign(CLAIMS)));

      assertThat(login(method, withOldKey).status()).isEqualTo(403);
    }
  }

  @Test
  void fetchesKeysOnceForManyLogins() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      provider.publishKeys();
      String byUrl = jwtMethod("\"JWKSURL\":\"" + provider.url + "/keys\"");
      token(login(byUrl, provider.sign(CLAIMS)));
      token(login(byUrl, provider.sign(CLAIMS)));
      assertThat(provider.requests).hasSize(1);
      String discovered = jwtMethod("\"OIDCDiscoveryURL\":\"" + provider.url + "\"");
      assertThat(login(discovered, provider.sign(CLAIMS)).text()).contains("another issuer");
      token(login(discovered, provider.sign(CLAIMS.replace("\"i\"", '"' + provider.url + '"'))));
      assertThat(provider.requests).hasSize(3);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"alg":"RS256"} | {"aud":"consul","exp":1600000000} | expired
          {"alg":"RS256"} | {"aud":"consul","nbf":4000000000} | not valid yet
          {"alg":"RS256"} | {"aud":"consul","exp":4000000000} | NotBeforeLeeway
          {"alg":"RS256"} | {"aud":"consul","iat":1600000000} | expired
          {"alg":"RS256"} | {"aud":"consul"} | none of the claims
          {"alg":"RS256"} | {"aud":"consul","exp":"soon"} | not a time
          {"alg":"RS256"} | {"aud":"other","exp":4000000000,"nbf":1} | another audience
          {"alg":"RS256"} | {"exp":4000000000,"nbf":1} | another audience
          {"alg":"none"} | {"aud":"consul","exp":4000000000,"nbf":1} | does not support
          {"alg":"HS256"} | {"aud":"consul","exp":4000000000,"nbf":1} | does not support
          {"alg":"RS384"} | {"aud":"consul","exp":4000000000,"nbf":1} | does not support
          {"alg":"RS256","crit":["b64"]} | {"aud":"consul","exp":4000000000,"nbf":1} | does not support
          {} | {"aud":"consul","exp":4000000000,"nbf":1} | does not support
          {"alg":"RS256"} | {"aud":"consul","exp":4000000000,"nbf":1,"name":{}} | not a single value
          {"alg":"RS256"} | [] | not a signed JWT
          """)
  void refusesJwts(String header, String claims, String reason)
      throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      String method = jwtMethod("\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      long before = api.index();
      Answer answer = login(method, provider.sign(header, claims));
      assertThat(answer.text()).contains(reason);
      assertThat(answer.status()).isEqualTo(403);
      assertThat(api.index()).isEqualTo(before);
    }
  }

  @Test
  void refusesJwtsOfOtherKeysAndChangedOnes() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256");
        IdentityProvider other = new IdentityProvider("RS256")) {
      String method = jwtMethod("\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      assertThat(login(method, other.sign(CLAIMS)).status()).isEqualTo(403);
      String mine = provider.sign(CLAIMS);
      String theirs = provider.sign(CLAIMS.replace("web", "db"));
      String mixed =
          theirs.substring(0, theirs.lastIndexOf('.')) + mine.substring(mine.lastIndexOf('.'));
      assertThat(login(method, mixed).text()).contains("no known key signed the JWT");
      for (String malformed : new String[] {"", ".", "..", "a.b", "a.b.c.d", "é.é.é"}) {
        assertThat(login(method, malformed).status()).isEqualTo(403);
      }
    }
  }

  @Test
  void bindsIdentitiesBySelectors() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      String method = jwtMethod("\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      manage("/v1/acl/role", "{\"Name\":\"blue\"}");
      manage("/v1/acl/policy", "{\"Name\":\"developers\"}");
      bind(method, "role", "${value.team}", "value.team == blue");
      bind(method, "role", "nosuch", "");
      bind(method, "policy", "developers", "dev in list.groups");
      bind(method, "node", "n", "ops in list.groups");
      JsonNode token = token(login(method, provider.sign(CLAIMS)));
      assertThat(token.get("Roles")).hasSize(1);
      assertThat(token.at("/Policies/0/Name").stringValue()).isEqualTo("developers");
      assertThat(token.has("NodeIdentities")).isFalse();
    }
  }

  /// The auth method and the binding rules of `nomad setup consul`.
  @Test
  void logsInTheTasksAndServicesOfNomad() throws IOException, GeneralSecurityException {
    try (IdentityProvider nomad = new IdentityProvider("RS256")) {
      nomad.publishKeys();
      String method =
          method(
              "\"Type\":\"jwt\",\"TokenLocality\":\"local\"",
              """
              "JWKSURL":"%s/keys","JWTSupportedAlgs":["RS256"],"BoundAudiences":["consul.io"],
              "ClaimMappings":{"nomad_namespace":"nomad_namespace","nomad_job_id":"nomad_job_id",
                "nomad_task":"nomad_task","nomad_service":"nomad_service"}
              """
                  .formatted(nomad.url));
      manage("/v1/acl/role", "{\"Name\":\"nomad-default-tasks\"}");
      bind(method, "service", "${value.nomad_service}", "\"nomad_service\" in value");
      bind(
          method, "role", "nomad-${value.nomad_namespace}-tasks", "\"nomad_service\" not in value");
      String claims =
          "{\"aud\":\"consul.io\",\"nbf\":1,\"exp\":4000000000,\"nomad_namespace\":\"default\","
              + "\"nomad_job_id\":\"shop\",";
      JsonNode task = token(login(method, nomad.sign(claims + "\"nomad_task\":\"server\"}")));
      assertThat(task.at("/Roles/0/Name").stringValue()).isEqualTo("nomad-default-tasks");
      assertThat(task.has("ServiceIdentities")).isFalse();
      JsonNode service = token(login(method, nomad.sign(claims + "\"nomad_service\":\"web\"}")));
      assertThat(service.at("/ServiceIdentities/0/ServiceName").stringValue()).isEqualTo("web");
      assertThat(service.has("Roles")).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          x | "a" in value | | 403
          x | "a" in value | ,"a":null | 403
          x | "a" in value | ,"a":"" | 200
          x | "a" not in value | ,"a":null | 200
          x | value is empty | | 200
          x | value.a == "" | | 403
          x | value.a != "b" | | 200
          x | value.a matches ".*" | ,"a":null | 403
          x | "" in value.a | | 403
          x | "g" in list | ,"g":null | 403
          x | "g" in list | ,"g":[] | 200
          x | "g" not in list | | 200
          x | list.g is empty | | 200
          x | list.g is not empty | ,"g":[null,{}] | 403
          x${value.a} | "g" not in list | | 403
          x${value.a} | "g" not in list | ,"a":"" | 403
          x${value.a} | "g" not in list | ,"a":"y" | 200
          ${value.a} | "g" not in list | ,"a":"y\\" z" | 500
          """)
  void treatsAMissingOrNullClaimAsAbsent(
      String name, String selector, @Nullable String claims, int status)
      throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("EdDSA")) {
      String method =
          method(
              "\"Type\":\"jwt\"",
              """
              "JWTValidationPubKeys":["%s"],"JWTSupportedAlgs":["EdDSA"],
              "ClaimMappings":{"a":"a"},"ListClaimMappings":{"g":"g"}
              """
                  .formatted(provider.pem()));
      bind(method, "service", name, selector);
      String jwt =
          provider.sign("{\"nbf\":1,\"exp\":4000000000" + Objects.toString(claims, "") + "}");
      assertThat(login(method, jwt).status()).isEqualTo(status);
    }
  }

  @Test
  void refusesIdentitiesWithoutBinding() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      String method =
          method("\"Type\":\"jwt\"", "\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      Answer answer = login(method, provider.sign("{\"exp\":4000000000,\"nbf\":1}"));
      assertThat(answer.status()).isEqualTo(403);
      assertThat(answer.text()).isEqualTo("Permission denied");
    }
  }

  @Test
  void logoutDeletesTheToken() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      String method = jwtMethod("\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      String secret = token(login(method, provider.sign(CLAIMS))).get("SecretID").stringValue();
      assertThat(send(secret, "GET", "/v1/acl/token/self", "").status()).isEqualTo(200);
      assertThat(send(secret, "POST", "/v1/acl/logout", "").status()).isEqualTo(200);
      assertThat(send(secret, "POST", "/v1/acl/logout", "").text()).isEqualTo("ACL not found");
      assertThat(send(RunningApi.MANAGEMENT, "POST", "/v1/acl/logout", "").text())
          .isEqualTo("Permission denied");
      assertThat(send(RunningApi.MANAGEMENT, "GET", "/v1/acl/token/self", "").status())
          .isEqualTo(200);
    }
  }

  @Test
  void logsInKubernetesServiceAccounts() throws IOException, GeneralSecurityException {
    try (IdentityProvider kubernetes = new IdentityProvider("RS256")) {
      String reviews = "/apis/authentication.k8s.io/v1/tokenreviews";
      String method =
          method(
              "\"Type\":\"kubernetes\"",
              "\"Host\":\"" + kubernetes.url + "/\",\"ServiceAccountJWT\":\"reviewer\"");
      bind(
          method,
          "service",
          "${serviceaccount.namespace}-${serviceaccount.name}",
          "serviceaccount.namespace != default");
      assertThat(login(method, "x").text()).contains("cannot check logins", "404");
      kubernetes.on(reviews, "{\"status\":{\"authenticated\":false}}");
      assertThat(login(method, "x").status()).isEqualTo(403);
      kubernetes.on(
          reviews,
          "{\"status\":{\"authenticated\":true,\"user\":{\"uid\":\"1\","
              + "\"username\":\"system:serviceaccount:prod:web\"}}}");
      kubernetes.on("/api/v1/namespaces/prod/serviceaccounts/web", "{\"metadata\":{}}");
      JsonNode token = token(login(method, "its-jwt"));
      assertThat(token.at("/ServiceIdentities/0/ServiceName").stringValue()).isEqualTo("prod-web");
      assertThat(kubernetes.requests)
          .anyMatch(it ->
              it.startsWith("POST " + reviews + " Bearer reviewer {") && it.contains("its-jwt"));
      kubernetes.on(
          "/api/v1/namespaces/prod/serviceaccounts/web",
          "{\"metadata\":{\"annotations\":{\"consul.hashicorp.com/service-name\":\"shop\"}}}");
      assertThat(token(login(method, "x")).at("/ServiceIdentities/0/ServiceName").stringValue())
          .isEqualTo("prod-shop");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          auth-method | {"Name":"a","Type":"jwt","Config":{"JWKSURL":"x","Frob":1}} | Config.Frob is not supported
          auth-method | {"Name":"a","Type":"jwt","Config":{"JWTValidationPubKeys":["x"]}} | Config.JWTValidationPubKeys
          auth-method | {"Name":"a","Type":"jwt","Config":{"JWKSURL":"x","JWTSupportedAlgs":["HS256"]}} | unknown algorithm HS256
          auth-method | {"Name":"a","Type":"jwt","Config":{"JWKSURL":"x","ClockSkewLeeway":"soon"}} | Config.ClockSkewLeeway
          auth-method | {"Name":"a","Type":"kubernetes","Config":{"Host":"x","MapNamespaces":true}} | MapNamespaces is not supported
          binding-rule | {"AuthMethod":"known","BindType":"service","BindName":"x","Selector":"frob"} | Selector is invalid
          binding-rule | {"AuthMethod":"known","BindType":"service","BindName":"x","Selector":"frob == 1"} | Selector is invalid
          binding-rule | {"AuthMethod":"known","BindType":"service","BindName":"${value.frob}"} | BindName
          binding-rule | {"AuthMethod":"known","BindType":"service","BindName":"${value"} | BindName
          binding-rule | {"AuthMethod":"nosuch","BindType":"service","BindName":"x"} | cannot find auth method
          """)
  void refusesInvalidSettings(String path, String body, String reason) throws IOException {
    if (send(RunningApi.MANAGEMENT, "GET", "/v1/acl/auth-method/known", "").status() == 404) {
      manage(
          "/v1/acl/auth-method",
          "{\"Name\":\"known\",\"Type\":\"jwt\",\"Config\":{\"JWKSURL\":\"https://a\"}}");
    }
    Answer answer = send(RunningApi.MANAGEMENT, "PUT", "/v1/acl/" + path, body);
    assertThat(answer.text()).contains(reason);
    assertThat(answer.status()).isEqualTo(500);
  }

  @Test
  void bindsATemplatedPolicyWithAClaimAsItsVariable() throws IOException, GeneralSecurityException {
    try (IdentityProvider provider = new IdentityProvider("RS256")) {
      String method = jwtMethod("\"JWTValidationPubKeys\":[\"" + provider.pem() + "\"]");
      String rule =
          "{\"AuthMethod\":\""
              + method
              + "\",\"BindType\":\"templated-policy\",\"BindName\":\"builtin/node\",\"BindVars\":";
      for (String invalid : List.of("null", "{\"Name\":\"${value.other}\"}")) {
        assertThat(
                send(RunningApi.MANAGEMENT, "PUT", "/v1/acl/binding-rule", rule + invalid + "}")
                    .text())
            .startsWith("Invalid Binding Rule: BindVars");
      }
      manage("/v1/acl/binding-rule", rule + "{\"Name\":\"n-${value.team}\"}}");
      assertThat(token(login(method, provider.sign(CLAIMS))).get("TemplatedPolicies").toString())
          .contains("builtin/node", "n-blue");
    }
  }
}
