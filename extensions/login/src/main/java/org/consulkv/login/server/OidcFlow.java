package org.consulkv.login.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.text.FormEncoding;
import org.consulkv.login.server.PendingLogins.Login;
import org.consulkv.net.Ascii;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.acl.AuthMethod;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The authorization code flow (OpenID Connect Core 1.0, section 3.1) with PKCE (RFC 7636).
///
/// Pending logins are kept in the leader's memory. In the log, callers without a token could cause
/// writes to disk.
///
/// Threading: thread-safe. Both steps block while they call the provider.
final class OidcFlow {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");
  private static final Base64.Encoder BASE64_URL = Base64.getUrlEncoder().withoutPadding();

  private final Clock clock;
  private final RandomSource randomSource;
  private final KeyCache providers;
  private final PendingLogins pending;

  OidcFlow(Clock clock, RandomSource randomSource, KeyCache providers) {
    this.randomSource = randomSource;
    this.clock = clock;
    this.providers = providers;
    pending = new PendingLogins(clock);
  }

  /// A login that the provider has confirmed.
  record Verified(Identity.Claims identity, OidcRequest request) {}

  /// Returns the provider's URL at which the user logs in.
  String begin(AuthMethod method, OidcRequest request) throws IOException {
    OidcConfig config = OidcConfig.of(method.config());
    if (!config.redirectUris().contains(request.redirectUri())) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Bad request: RedirectURI is not in AllowedRedirectURIs: " + request.redirectUri());
    }
    String endpoint = endpoint(config, "authorization_endpoint");
    String state = randomText();
    Login login = new Login(method, request, randomText(), randomText());
    Map<String, String> query = new LinkedHashMap<>();
    query.put("client_id", config.clientId());
    query.put("redirect_uri", request.redirectUri());
    query.put("response_type", "code");
    query.put(
        "scope",
        Stream.concat(Stream.of("openid"), config.scopes().stream())
            .distinct()
            .collect(Collectors.joining(" ")));
    query.put("state", state);
    query.put("nonce", login.nonce());
    if (config.pkce()) {
      query.put("code_challenge", challenge(login.verifier()));
      query.put("code_challenge_method", "S256");
    }
    if (!config.acrValues().isEmpty()) {
      query.put("acr_values", String.join(" ", config.acrValues()));
    }
    pending.add(state, login);
    return FormEncoding.appendTo(endpoint, query);
  }

  /// Redeems the code. Each state allows one attempt.
  Verified complete(AuthMethod method, String state, String code, String clientNonce)
      throws IOException, LoginException {
    Login login =
        pending
            .take(state)
            .filter(found -> found.method().equals(method))
            .orElseThrow(() -> new LoginException("unknown or expired OIDC state; log in again"));
    if (!login.request().clientNonce().equals(clientNonce)) {
      throw new LoginException("ClientNonce differs from the one that began the login");
    }
    OidcConfig config = OidcConfig.of(method.config());
    JsonNode tokens = redeem(config, login, code);
    if (!tokens.hasNonNull("id_token")) {
      throw new IOException("the provider returned no ID token");
    }
    Jwt idToken = Jwt.parse(tokens.path("id_token").asString(""));
    verify(config, login, idToken);
    Jwt merged = withUserInfo(config, idToken, tokens.path("access_token").asString(""));
    if (config.verbose()) {
      LOG.atDebug()
          .addKeyValue("auth_method", method.name())
          .addKeyValue("claims", merged.claims())
          .log("OIDC login verified");
    }
    return new Verified(merged.identity(config.idTokens()), login.request());
  }

  private JsonNode redeem(OidcConfig config, Login login, String code)
      throws IOException, LoginException {
    Map<String, String> form = new LinkedHashMap<>();
    form.put("grant_type", "authorization_code");
    form.put("code", code);
    form.put("redirect_uri", login.request().redirectUri());
    if (config.pkce()) {
      form.put("code_verifier", login.verifier());
    }
    String authorization = "";
    if (config.clientSecret().isEmpty()) {
      form.put("client_id", config.clientId());
    } else if (supportsBasicAuthentication(config)) {
      String credentials =
          URLEncoder.encode(config.clientId(), UTF_8)
              + ":"
              + URLEncoder.encode(config.clientSecret(), UTF_8);
      authorization = "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    } else {
      form.put("client_id", config.clientId());
      form.put("client_secret", config.clientSecret());
    }
    try {
      return client(config).postForm(endpoint(config, "token_endpoint"), authorization, form);
    } catch (JsonClient.StatusException e) {
      if (e.status == 400) { // RFC 6749, section 5.2
        throw new LoginException("the provider refused the authorization code");
      }
      throw e;
    }
  }

  private boolean supportsBasicAuthentication(OidcConfig config) throws IOException {
    JsonNode metadata = providers.metadata(config.idTokens());
    List<String> methods = Jwt.texts(metadata.path("token_endpoint_auth_methods_supported"));
    return methods.isEmpty() || methods.contains("client_secret_basic");
  }

  /// Section 3.1.3.7.
  private void verify(OidcConfig config, Login login, Jwt idToken)
      throws IOException, LoginException {
    providers.requireSignature(config.idTokens(), idToken);
    idToken.requireValid(config.idTokens(), clock.now());
    JsonNode claims = idToken.claims();
    if (!claims.hasNonNull("exp") || claims.path("sub").asString("").isEmpty()) {
      throw new LoginException("the ID token lacks the claim exp or sub");
    }
    if (!Jwt.texts(claims.path("aud")).contains(config.clientId())
        || (claims.hasNonNull("azp")
            && !claims.path("azp").asString("").equals(config.clientId()))) {
      throw new LoginException("the ID token was issued to another client");
    }
    if (!claims.path("nonce").asString("").equals(login.nonce())) {
      throw new LoginException("the nonce of the ID token belongs to another login");
    }
    if (!config.acrValues().isEmpty()
        && !config.acrValues().contains(claims.path("acr").asString(""))) {
      throw new LoginException("the claim acr of the ID token is not in OIDCACRValues");
    }
  }

  /// Adds the claims of the UserInfo endpoint (section 5.3) if the ID token lacks a mapped claim.
  private Jwt withUserInfo(OidcConfig config, Jwt idToken, String accessToken)
      throws IOException, LoginException {
    JwtConfig mappings = config.idTokens();
    boolean complete =
        Stream.concat(mappings.claims().keySet().stream(), mappings.listClaims().keySet().stream())
            .noneMatch(name -> idToken.claim(name).isMissingNode());
    if (complete || !providers.metadata(mappings).hasNonNull("userinfo_endpoint")) {
      return idToken;
    }
    if (!(userInfo(config, accessToken) instanceof ObjectNode claims)
        || !claims.path("sub").equals(idToken.claim("sub"))) {
      throw new LoginException("the UserInfo response is about another user");
    }
    idToken.claims().properties().stream()
        .filter(claim -> !claim.getValue().isNull())
        .forEach(claim -> claims.set(claim.getKey(), claim.getValue()));
    return new Jwt(idToken.header(), claims, idToken.signed(), idToken.signature());
  }

  /// Section 5.3.2: the claims come as JSON or as a JWT.
  private JsonNode userInfo(OidcConfig config, String accessToken)
      throws IOException, LoginException {
    String url = endpoint(config, "userinfo_endpoint");
    HttpResponse<byte[]> response =
        client(config).get(url, accessToken, "application/json, application/jwt");
    String type = response.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
    if (!Ascii.same(type.strip(), "application/jwt")) {
      return JsonClient.json(response);
    }
    Jwt jwt = parseUserInfo(new String(response.body(), UTF_8).strip());
    try {
      providers.requireSignature(config.idTokens(), jwt);
    } catch (LoginException e) {
      throw new LoginException("the UserInfo response cannot be verified: " + e.getMessage());
    }
    if (!jwt.claim("iss").asString("").equals(config.idTokens().issuer())) {
      throw new LoginException("the UserInfo response has another issuer");
    }
    if (!Jwt.texts(jwt.claim("aud")).contains(config.clientId())) {
      throw new LoginException("the UserInfo response was issued to another client");
    }
    if (jwt.hasExpired(config.idTokens(), clock.now())) {
      throw new LoginException("the UserInfo response has expired");
    }
    return jwt.claims();
  }

  private static Jwt parseUserInfo(String text) throws LoginException {
    String advice = "; configure the provider to send JSON or a JWT that is only signed";
    if (text.chars().filter(c -> c == '.').count() == 4) { // RFC 7516, section 9
      throw new LoginException("the UserInfo response is encrypted" + advice);
    }
    Jwt jwt;
    try {
      jwt = Jwt.parse(text);
    } catch (LoginException _) {
      throw new LoginException("the UserInfo response is not a well-formed JWT" + advice);
    }
    if (jwt.header().path("alg").asString("").equals("none")) {
      throw new LoginException("the UserInfo response is a JWT that is not signed" + advice);
    }
    return jwt;
  }

  /// A URL of the discovery document. Browsers open it, so other schemes are refused.
  private String endpoint(OidcConfig config, String name) throws IOException {
    String url = providers.metadata(config.idTokens()).path(name).asString("");
    if (!OidcConfig.allowsEndpoint(config.idTokens().discoveryUrl(), url)) {
      throw new IOException("the provider's discovery document has no https URL in " + name);
    }
    return url;
  }

  private static JsonClient client(OidcConfig config) {
    return new JsonClient(config.idTokens().certificates());
  }

  /// 244 random bits as 43 characters, the shortest code verifier of RFC 7636.
  private String randomText() {
    ByteBuffer bytes = ByteBuffer.allocate(32);
    while (bytes.hasRemaining()) {
      UUID id = randomSource.uuid();
      bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }
    return BASE64_URL.encodeToString(bytes.array());
  }

  private static String challenge(String verifier) {
    return BASE64_URL.encodeToString(Sha256.of(verifier.getBytes(UTF_8)));
  }
}
