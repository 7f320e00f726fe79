package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.testkit.oidc.FakeOidcProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OidcLoginTest {
  private static final String REDIRECT = "http://localhost:8550/oidc/callback";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final RunningApi api = RunningApi.secured();
  private final FakeOidcProvider provider = new FakeOidcProvider();

  OidcLoginTest() throws IOException {
    create("sso", "{}");
    create("mfa", "{\"OIDCACRValues\":[\"mfa\"],\"OIDCScopes\":[\"email\",\"openid\"]}");
  }

  @AfterEach
  void resetClaims() {
    provider.overrideClaims(Map.of());
    provider.userInfoJwt("");
  }

  @AfterAll
  void close() {
    api.close();
    provider.close();
  }

  private Answer putMethod(String name, String config) {
    JsonNode method = JSON.readTree(provider.authMethod(name, REDIRECT));
    method.withObject("/Config").setAll((ObjectNode) JSON.readTree(config));
    return api.send(RunningApi.MANAGEMENT, "PUT", "/v1/acl/auth-method", method.toString());
  }

  private void create(String name, String config) {
    json(putMethod(name, config));
    String rule =
        JSON.writeValueAsString(
            Map.of(
                "AuthMethod",
                name,
                "BindType",
                "service",
                "BindName",
                "${value.name}",
                "Selector",
                "dev in list.groups"));
    json(api.send(RunningApi.MANAGEMENT, "PUT", "/v1/acl/binding-rule", rule));
  }

  private static JsonNode json(Answer answer) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return JSON.readTree(answer.text());
  }

  private Answer post(String path, Map<String, ?> body) {
    return api.send("", "POST", "/v1/acl/" + path, JSON.writeValueAsString(body));
  }

  private URI begin(String method) {
    Answer answer =
        post(
            "oidc/auth-url",
            Map.of(
                "AuthMethod",
                method,
                "RedirectURI",
                REDIRECT,
                "ClientNonce",
                "n",
                "Meta",
                Map.of("a", "b")));
    return URI.create(json(answer).path("AuthURL").asString());
  }

  private Answer callback(String method, Map<String, String> redirect, String nonce) {
    return post(
        "oidc/callback",
        Map.of(
            "AuthMethod",
            method,
            "State",
            redirect.getOrDefault("state", ""),
            "Code",
            redirect.getOrDefault("code", ""),
            "ClientNonce",
            nonce));
  }

  private Answer login(String method) {
    return callback(method, provider.authorize(begin(method)), "n");
  }

  private static void assertRefused(Answer answer, int status, String reason) {
    assertThat(answer.status() + " " + answer.text()).startsWith(status + " ").contains(reason);
  }

  @Test
  void createsATokenFromTheClaimsOfIdTokenAndUserInfo() {
    JsonNode token = json(login("sso"));
    assertThat(token.at("/ServiceIdentities/0/ServiceName").asString()).isEqualTo("alice");
    assertThat(token.path("Description").asString())
        .isEqualTo("token created via OIDC login: {\"a\":\"b\"}");
    json(api.send(token.path("SecretID").asString(), "POST", "/v1/acl/logout", ""));
  }

  private String signedUserInfo(String changes) throws IOException, GeneralSecurityException {
    ObjectNode claims =
        JSON.createObjectNode().put("iss", provider.url()).put("aud", "consul").put("sub", "1");
    claims.putArray("groups").add("dev");
    claims.setAll((ObjectNode) JSON.readTree(changes));
    return provider.sign(claims.toString());
  }

  @Test
  void readsASignedUserInfo() throws IOException, GeneralSecurityException {
    provider.userInfoJwt(signedUserInfo("{}") + "\n");
    json(login("sso"));
    provider.userInfoJwt(signedUserInfo("{\"aud\":[\"x\",\"consul\"],\"exp\":4000000000}"));
    json(login("sso"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"iss":"other"} | another issuer
          {"iss":null}    | another issuer
          {"aud":"other"} | another client
          {"aud":null}    | another client
          {"sub":"2"}     | another user
          {"exp":1000}    | expired
          """)
  void refusesASignedUserInfoWithAWrongClaim(String changes, String reason)
      throws IOException, GeneralSecurityException {
    provider.userInfoJwt(signedUserInfo(changes));
    Answer answer = login("sso");
    assertRefused(answer, 403, reason);
    assertThat(answer.text()).contains("UserInfo");
  }

  @Test
  void refusesAUserInfoJwtWithoutAValidSignature() throws IOException, GeneralSecurityException {
    String[] parts = signedUserInfo("{}").split("\\.", -1);
    String otherSignature = provider.sign("{}").split("\\.", -1)[2];
    provider.userInfoJwt(parts[0] + "." + parts[1] + "." + otherSignature);
    assertRefused(login("sso"), 403, "no known key");
    provider.userInfoJwt("eyJhbGciOiJub25lIn0." + parts[1] + "."); // {"alg":"none"}
    assertRefused(login("sso"), 403, "not signed");
    provider.userInfoJwt("a.b.c.d.e");
    assertRefused(login("sso"), 403, "encrypted");
    provider.userInfoJwt("{}");
    assertRefused(login("sso"), 403, "UserInfo response is not a well-formed JWT");
  }

  @Test
  void acceptsAStateOnce() {
    URI url = begin("sso");
    json(callback("sso", provider.authorize(url), "n"));
    assertRefused(callback("sso", provider.authorize(url), "n"), 403, "OIDC state");
  }

  @Test
  void bindsTheStateToItsAuthMethodAndClientNonce() {
    assertRefused(callback("mfa", provider.authorize(begin("sso")), "n"), 403, "OIDC state");
    assertRefused(callback("sso", provider.authorize(begin("sso")), ""), 403, "ClientNonce");
  }

  @Test
  void refusesACodeThatWasStolenFromAnotherLogin() {
    Map<String, String> redirect = new HashMap<>(provider.authorize(begin("sso")));
    redirect.put("code", provider.authorize(begin("sso")).getOrDefault("code", ""));
    assertRefused(callback("sso", redirect, "n"), 403, "authorization code");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nonce  | "other" | another login
          nonce  | null    | another login
          iss    | "other" | another issuer
          aud    | "other" | another audience
          azp    | "other" | another client
          azp    | []      | another client
          exp    | 1000    | expired
          exp    | null    | lacks the claim
          sub    | "2"     | another user
          groups | ["ops"] | Permission denied
          """)
  void refusesAnIdTokenWithAWrongClaim(String claim, String value, String reason) {
    provider.overrideClaims(Map.of(claim, value));
    assertRefused(login("sso"), 403, reason);
  }

  @Test
  void requestsAndRequiresTheAuthenticationContext() {
    assertThat(begin("mfa").toString()).contains("acr_values=mfa", "scope=openid+email&");
    assertRefused(login("mfa"), 403, "OIDCACRValues");
    provider.overrideClaims(Map.of("acr", "\"mfa\""));
    json(login("mfa"));
  }

  @Test
  void refusesOtherRedirectsAndBearerTokens() {
    assertRefused(
        post("oidc/auth-url", Map.of("AuthMethod", "sso", "RedirectURI", REDIRECT + "/x")),
        400,
        "AllowedRedirectURIs");
    assertRefused(
        post("login", Map.of("AuthMethod", "sso", "BearerToken", "a.b.c")),
        400,
        "/v1/acl/oidc/auth-url");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          OIDCDiscoveryURL    | "idp"
          OIDCDiscoveryURL    | "https://my_idp"
          OIDCClientID        | null
          OIDCClientSecret    | 5
          AllowedRedirectURIs | []
          AllowedRedirectURIs | ["javascript:x"]
          OIDCClientUsePKCE   | "yes"
          JWKSURL             | "https://idp"
          """)
  void namesTheInvalidFieldOfAnAuthMethod(String field, String value) {
    assertRefused(putMethod("bad", "{\"" + field + "\":" + value + "}"), 500, "Config." + field);
  }

  @Test
  void listsOnlyTheNamesOfOidcMethodsWithoutAToken() {
    json(
        api.send(
            RunningApi.MANAGEMENT,
            "PUT",
            "/v1/acl/auth-method",
            "{\"Name\":\"ci\",\"Type\":\"jwt\",\"Config\":{\"JWKSURL\":\"https://idp\"}}"));
    assertThat(json(api.send("", "GET", "/v1/internal/ui/oidc-auth-methods", "")).toString())
        .isEqualTo(
            """
            [{"Name":"mfa","DisplayName":"Example SSO"},{"Name":"sso","DisplayName":"Example SSO"}]\
            """);
  }

  @Test
  void refusesAHugeCode() {
    assertRefused(
        callback("sso", Map.of("state", "s", "code", "x".repeat(40_000)), "n"), 413, "too large");
  }
}
