package org.consulkv.login.server;

import java.util.List;
import java.util.Set;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// `Config` of an auth method of the type `oidc`.
///
/// @param idTokens how ID tokens are verified and their claims mapped
/// @param clientSecret empty for a public client
/// @param scopes requested in addition to `openid`
/// @param acrValues the authentication context classes that are accepted; empty for any
/// @param verbose whether the claims of each login are logged
record OidcConfig(
    JwtConfig idTokens,
    String clientId,
    String clientSecret,
    List<String> redirectUris,
    List<String> scopes,
    List<String> acrValues,
    boolean pkce,
    boolean verbose) {
  private static final Set<String> FIELDS =
      Set.of(
          "OIDCDiscoveryURL",
          "OIDCDiscoveryCACert",
          "OIDCClientID",
          "OIDCClientSecret",
          "OIDCClientUsePKCE",
          "OIDCScopes",
          "OIDCACRValues",
          "AllowedRedirectURIs",
          "JWTSupportedAlgs",
          "BoundAudiences",
          "ClaimMappings",
          "ListClaimMappings",
          "VerboseOIDCLogging");

  OidcConfig {
    if (!isHttpUrl(idTokens.discoveryUrl())) {
      throw JwtConfig.invalid("OIDCDiscoveryURL", "must be an http or https URL");
    }
    if (clientId.isEmpty()) {
      throw JwtConfig.invalid("OIDCClientID", "is required");
    }
    if (clientSecret.isEmpty() && !pkce) {
      throw JwtConfig.invalid("OIDCClientSecret", "is required without PKCE");
    }
    if (redirectUris.isEmpty() || !redirectUris.stream().allMatch(OidcConfig::isHttpUrl)) {
      throw JwtConfig.invalid("AllowedRedirectURIs", "must be a list of http or https URLs");
    }
  }

  /// @throws org.consulkv.server.engine.error.ApiException if a field is missing, unknown or
  ///   malformed
  static OidcConfig of(Fields config) {
    JwtConfig.onlyKnows(config, FIELDS);
    String clientId = JwtConfig.text(config, "OIDCClientID");
    return new OidcConfig(
        JwtConfig.of(config, List.of(clientId)),
        clientId,
        JwtConfig.text(config, "OIDCClientSecret"),
        JwtConfig.texts(config, "AllowedRedirectURIs"),
        JwtConfig.texts(config, "OIDCScopes"),
        JwtConfig.texts(config, "OIDCACRValues"),
        flag(config, "OIDCClientUsePKCE", true),
        flag(config, "VerboseOIDCLogging", false));
  }

  private static boolean flag(Fields config, String name, boolean defaultValue) {
    return switch (config.get(name)) {
      case null -> defaultValue;
      case ConfigValue.Absent _ -> defaultValue;
      case ConfigValue.Flag(boolean value) -> value;
      default -> throw JwtConfig.invalid(name, "must be true or false");
    };
  }

  /// Whether a URL of the discovery document may be used. A provider with HTTPS must use it for all
  /// endpoints, because they carry the client secret and the signing keys.
  static boolean allowsEndpoint(String discoveryUrl, String endpoint) {
    return isHttpUrl(endpoint)
        && (endpoint.startsWith("https:") || discoveryUrl.startsWith("http:"));
  }

  private static boolean isHttpUrl(String text) {
    return text.matches("https?://[^\\s/?#][^\\s#]*");
  }

  /// Omits the client secret.
  @Override
  public String toString() {
    return "OidcConfig[clientId=" + clientId + "]";
  }
}
