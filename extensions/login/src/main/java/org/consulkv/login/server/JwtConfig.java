package org.consulkv.login.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.GoDuration;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// `Config` of an auth method of the type `jwt`.
///
/// @param keys static ones; empty if they are fetched
/// @param jwksUrl of a set of keys; empty if there is none
/// @param discoveryUrl of an OpenID provider, which names its keys; empty if there is none
/// @param certificates PEM of the authorities to trust when keys are fetched
/// @param issuer that the token must have; empty for any
/// @param claims from claims to names under `value`
/// @param listClaims from claims to names under `list`
/// @param expirationLeeway how long a token without expiration is valid
/// @param notBeforeLeeway how long before its expiration a token without a beginning is valid
/// @param clockSkew by which clocks may differ
record JwtConfig(
    List<JwtKey> keys,
    String jwksUrl,
    String discoveryUrl,
    String certificates,
    List<String> algorithms,
    List<String> audiences,
    String issuer,
    Map<String, String> claims,
    Map<String, String> listClaims,
    Duration expirationLeeway,
    Duration notBeforeLeeway,
    Duration clockSkew) {
  private static final Duration LEEWAY = Duration.ofSeconds(150);
  private static final Duration SKEW = Duration.ofSeconds(60);

  /// The allow list of algorithms (RFC 7518, section 3.1; RFC 8037). It must never contain `none`
  /// or an algorithm with a shared secret.
  private static final List<String> ALGORITHMS =
      List.of(
          "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

  private static final Set<String> FIELDS =
      Set.of(
          "JWTValidationPubKeys",
          "JWKSURL",
          "JWKSCACert",
          "OIDCDiscoveryURL",
          "OIDCDiscoveryCACert",
          "JWTSupportedAlgs",
          "BoundAudiences",
          "BoundIssuer",
          "ClaimMappings",
          "ListClaimMappings",
          "ExpirationLeeway",
          "NotBeforeLeeway",
          "ClockSkewLeeway");

  /// @throws ApiException if a field is unknown or malformed
  static JwtConfig of(Fields config) {
    onlyKnows(config, FIELDS);
    return of(config, List.of());
  }

  /// Reads the fields that `jwt` and `oidc` have in common, and ignores others.
  ///
  /// @param defaultAudiences apply if `BoundAudiences` is empty
  static JwtConfig of(Fields config, List<String> defaultAudiences) {
    List<JwtKey> keys = new ArrayList<>();
    for (String pem : texts(config, "JWTValidationPubKeys")) {
      keys.add(
          JwtKey.fromPem(pem)
              .orElseThrow(() ->
                  invalid("JWTValidationPubKeys", "must hold PEM blocks of the type PUBLIC KEY")));
    }
    List<String> algorithms = texts(config, "JWTSupportedAlgs");
    for (String name : algorithms) {
      if (!ALGORITHMS.contains(name)) {
        throw invalid(
            "JWTSupportedAlgs",
            "has the unknown algorithm " + name + "; expected " + Choices.list(ALGORITHMS));
      }
    }
    boolean discovers = !config.text("OIDCDiscoveryURL").isEmpty();
    List<String> audiences = texts(config, "BoundAudiences");
    // Providers may sign the tokens of several issuers (tenants) with the same keys.
    String issuer = text(config, "BoundIssuer");
    return new JwtConfig(
        keys,
        config.text("JWKSURL"),
        config.text("OIDCDiscoveryURL"),
        text(config, discovers ? "OIDCDiscoveryCACert" : "JWKSCACert"),
        algorithms.isEmpty() ? List.of("RS256") : algorithms,
        audiences.isEmpty() ? defaultAudiences : audiences,
        issuer.isEmpty() ? config.text("OIDCDiscoveryURL") : issuer,
        mappings(config, "ClaimMappings"),
        mappings(config, "ListClaimMappings"),
        leeway(config, "ExpirationLeeway", LEEWAY),
        leeway(config, "NotBeforeLeeway", LEEWAY),
        leeway(config, "ClockSkewLeeway", SKEW));
  }

  /// @throws ApiException if there is a field of another name
  static void onlyKnows(Fields config, Set<String> known) {
    Set<String> unknown = new TreeSet<>(config.fields().keySet());
    unknown.removeAll(known);
    if (!unknown.isEmpty()) {
      throw invalid(String.join(", ", unknown), "is not supported");
    }
  }

  static ApiException invalid(String field, String why) {
    return new ApiException(ErrorKind.REFUSED, "Invalid Auth Method: Config." + field + " " + why);
  }

  static String text(Fields config, String name) {
    return switch (config.get(name)) {
      case null -> "";
      case ConfigValue.Absent _ -> "";
      case Text text -> text.text();
      default -> throw invalid(name, "must be a string");
    };
  }

  static List<String> texts(Fields config, String name) {
    return switch (config.get(name)) {
      case null -> List.of();
      case ConfigValue.Absent _ -> List.of();
      case Items items when items.items().stream().allMatch(Text.class::isInstance) ->
          items.items().stream().map(item -> ((Text) item).text()).toList();
      default -> throw invalid(name, "must be a list of strings");
    };
  }

  private static Map<String, String> mappings(Fields config, String name) {
    Map<String, String> mappings = new LinkedHashMap<>();
    Set<String> targets = new TreeSet<>();
    config
        .object(name)
        .fields()
        .forEach((claim, to) -> {
          if (!(to instanceof Text text)) {
            throw invalid(name, "must map strings to strings");
          }
          if (!targets.add(text.text())) {
            throw invalid(name, "maps two claims to " + text.text());
          }
          mappings.put(claim, text.text());
        });
    return mappings;
  }

  /// Zero stands for the default, a negative duration for none.
  private static Duration leeway(Fields config, String name, Duration standard) {
    Duration given =
        switch (config.get(name)) {
          case null -> Duration.ZERO;
          case Numeric nanos -> Duration.ofNanos((long) nanos.number());
          case Text text -> parsed(name, text.text());
          default -> throw invalid(name, "must be a duration");
        };
    return given.isZero() ? standard : given.isNegative() ? Duration.ZERO : given;
  }

  private static Duration parsed(String name, String text) {
    try {
      return GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw invalid(name, "must be a duration, not " + text);
    }
  }
}
