package org.consulkv.login.server;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// A signed token of claims in its compact form (RFC 7515, RFC 7519).
///
/// @param signed the encoded header and claims, which the signature covers
record Jwt(JsonNode header, JsonNode claims, Bytes signed, Bytes signature) {
  private static final int MAX_LENGTH = 64 * 1024;

  /// The end of the year 9999. Later times could overflow when a leeway is added.
  private static final long LATEST_SECOND = 253_402_300_799L;

  static Jwt parse(String text) throws LoginException {
    int first = text.indexOf('.');
    int second = text.indexOf('.', first + 1);
    if (text.length() > MAX_LENGTH
        || first < 0
        || second < 0
        || text.indexOf('.', second + 1) >= 0) {
      throw new LoginException("the bearer token is not a signed JWT");
    }
    try {
      Base64.Decoder base64 = Base64.getUrlDecoder();
      JsonNode header = JsonReader.read(base64.decode(text.substring(0, first)));
      JsonNode claims = JsonReader.read(base64.decode(text.substring(first + 1, second)));
      if (!header.isObject() || !claims.isObject()) {
        throw new LoginException("the bearer token is not a signed JWT");
      }
      return new Jwt(
          header,
          claims,
          Bytes.utf8(text.substring(0, second)),
          Bytes.owning(base64.decode(text.substring(second + 1))));
    } catch (IllegalArgumentException | JsonDecodeException e) {
      throw new LoginException("the bearer token is not a signed JWT");
    }
  }

  /// Whether one of the keys has signed it. Keys and URLs in the header are ignored.
  ///
  /// @throws LoginException if the auth method does not support the kind of signature
  boolean isSignedBy(JwtConfig config, List<JwtKey> keys) throws LoginException {
    String algorithm = header.path("alg").asString("");
    if (!config.algorithms().contains(algorithm) || header.has("crit")) {
      throw new LoginException("the JWT is signed in a way that the auth method does not support");
    }
    String id = header.path("kid").asString("");
    for (JwtKey key : keys) {
      if ((id.isEmpty() || key.id().isEmpty() || key.id().equals(id))
          && key.verifies(algorithm, signed.toArray(), signature.toArray())) {
        return true;
      }
    }
    return false;
  }

  /// Checks issuer, audience and times.
  void requireValid(JwtConfig config, Instant now) throws LoginException {
    if (!config.issuer().isEmpty() && !claims.path("iss").asString("").equals(config.issuer())) {
      throw new LoginException("the JWT has another issuer");
    }
    List<String> audiences = texts(claims.path("aud"));
    if (config.audiences().isEmpty()
        ? !audiences.isEmpty()
        : audiences.stream().noneMatch(config.audiences()::contains)) {
      throw new LoginException("the JWT is for another audience");
    }
    requireTime(config, now);
  }

  /// Whether it has the claim `exp`, and that time has passed.
  boolean hasExpired(JwtConfig config, Instant now) throws LoginException {
    return time("exp").filter(now.minus(config.clockSkew())::isAfter).isPresent();
  }

  /// Derives a missing start or end of the validity from the other claims and the leeways.
  private void requireTime(JwtConfig config, Instant now) throws LoginException {
    Optional<Instant> issued = time("iat");
    Optional<Instant> notBefore = time("nbf");
    Optional<Instant> expires = time("exp");
    Duration skew = config.clockSkew();
    Instant from =
        notBefore
            .or(() -> issued)
            .or(() -> expires.map(it -> it.minus(config.notBeforeLeeway())))
            .orElseThrow(() -> new LoginException("the JWT has none of the claims iat, nbf, exp"));
    Instant until = expires.orElse(latest(from, issued).plus(config.expirationLeeway()));
    if (now.plus(skew).isBefore(from)) {
      throw new LoginException(
          notBefore.isPresent() || issued.isPresent()
              ? "the JWT is not valid yet"
              : "the JWT is not valid yet: without nbf and iat, it is valid from NotBeforeLeeway"
                  + " before exp");
    }
    if (now.minus(skew).isAfter(until)) {
      throw new LoginException("the JWT has expired");
    }
    if (issued.isPresent() && now.plus(skew).isBefore(issued.get())) {
      throw new LoginException("the JWT was issued in the future");
    }
  }

  private static Instant latest(Instant from, Optional<Instant> issued) {
    return issued.filter(it -> it.isAfter(from)).orElse(from);
  }

  private Optional<Instant> time(String claim) throws LoginException {
    JsonNode value = claims.path(claim);
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    double seconds = value.doubleValue(-1);
    if (seconds < 0 || seconds > LATEST_SECOND) {
      throw new LoginException("the claim " + claim + " of the JWT is not a time");
    }
    return Optional.of(Instant.ofEpochSecond((long) seconds));
  }

  /// The claims that binding rules can refer to.
  Identity.Claims identity(JwtConfig config) throws LoginException {
    Map<String, String> values = new HashMap<>();
    for (Map.Entry<String, String> mapping : config.claims().entrySet()) {
      JsonNode claim = claim(mapping.getKey());
      if (claim.isContainer()) {
        throw new LoginException("the claim " + mapping.getKey() + " is not a single value");
      }
      if (!claim.isMissingNode()) {
        values.put(mapping.getValue(), claim.asString(""));
      }
    }
    Map<String, List<String>> lists = new HashMap<>();
    for (Map.Entry<String, String> mapping : config.listClaims().entrySet()) {
      JsonNode claim = claim(mapping.getKey());
      if (!claim.isMissingNode()) {
        lists.put(mapping.getValue(), texts(claim));
      }
    }
    return new Identity.Claims(values, lists);
  }

  /// A claim by its name, or by a JSON pointer (RFC 6901). A claim that is null is missing.
  JsonNode claim(String name) {
    JsonNode claim =
        claims.has(name) || !name.startsWith("/") ? claims.path(name) : claims.at(name);
    return claim.isNull() ? MissingNode.getInstance() : claim;
  }

  /// The strings, numbers and booleans of a list. A single value counts as a list of one.
  static List<String> texts(JsonNode value) {
    return (value.isArray() ? value.valueStream() : Stream.of(value))
        .filter(element -> element.isValueNode() && !element.isNull())
        .map(JsonNode::asString)
        .toList();
  }
}
