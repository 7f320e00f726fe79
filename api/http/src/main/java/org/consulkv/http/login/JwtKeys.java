package org.consulkv.http.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Reads public keys: PEM, and sets of keys in JSON (RFC 7517).
final class JwtKeys {
  private static final String PUBLIC_KEY = "-----BEGIN PUBLIC KEY-----";
  private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";

  /// What comes before an Ed25519 key of 32 bytes in its X.509 encoding.
  private static final byte[] ED25519 = HexFormat.of().parseHex("302a300506032b6570032100");

  private JwtKeys() {}

  /// @param id empty if it has none
  record Key(String id, PublicKey key) {}

  /// The key in a PEM block `PUBLIC KEY` or `CERTIFICATE`.
  static Optional<Key> pem(String text) {
    String pem = text.strip();
    try {
      if (pem.startsWith(CERTIFICATE)) {
        return Optional.of(
            new Key(
                "",
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)))
                    .getPublicKey()));
      }
      if (!pem.startsWith(PUBLIC_KEY)) {
        return Optional.empty();
      }
      int end = pem.indexOf("-----END", PUBLIC_KEY.length());
      String base64 = pem.substring(PUBLIC_KEY.length(), end < 0 ? pem.length() : end);
      return x509(Base64.getMimeDecoder().decode(base64));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty(); // the caller says which key is malformed
    }
  }

  private static Optional<Key> x509(byte[] encoded) throws GeneralSecurityException {
    for (String algorithm : List.of("RSA", "EC", "Ed25519")) {
      Optional<PublicKey> key = x509(KeyFactory.getInstance(algorithm), encoded);
      if (key.isPresent()) {
        return Optional.of(new Key("", key.get()));
      }
    }
    return Optional.empty();
  }

  private static Optional<PublicKey> x509(KeyFactory factory, byte[] encoded) {
    try {
      return Optional.of(factory.generatePublic(new X509EncodedKeySpec(encoded)));
    } catch (InvalidKeySpecException e) {
      return Optional.empty(); // a key of another kind
    }
  }

  /// The keys of a set that are for signatures, without malformed ones and unknown kinds: the
  /// others may be all that is needed.
  static List<Key> set(JsonNode set) {
    List<Key> keys = new ArrayList<>();
    for (JsonNode jwk : set.path("keys")) {
      if (jwk.path("use").asText("sig").equals("sig")) {
        usable(jwk).ifPresent(key -> keys.add(new Key(jwk.path("kid").asText(""), key)));
      }
    }
    return keys;
  }

  private static Optional<PublicKey> usable(JsonNode jwk) {
    try {
      return jwk(jwk);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty(); // without any key the login fails, and says so
    }
  }

  private static Optional<PublicKey> jwk(JsonNode jwk) throws GeneralSecurityException {
    return switch (jwk.path("kty").asText("")) {
      case "RSA" ->
          Optional.of(
              KeyFactory.getInstance("RSA")
                  .generatePublic(new RSAPublicKeySpec(number(jwk, "n"), number(jwk, "e"))));
      case "EC" -> {
        String curve =
            switch (jwk.path("crv").asText("")) {
              case "P-256" -> "secp256r1";
              case "P-384" -> "secp384r1";
              case "P-521" -> "secp521r1";
              default -> throw new IllegalArgumentException("unknown curve");
            };
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(curve));
        yield Optional.of(
            KeyFactory.getInstance("EC")
                .generatePublic(
                    new ECPublicKeySpec(
                        new ECPoint(number(jwk, "x"), number(jwk, "y")),
                        parameters.getParameterSpec(ECParameterSpec.class))));
      }
      case "OKP" -> {
        byte[] point = Base64.getUrlDecoder().decode(jwk.path("x").asText(""));
        byte[] encoded = new byte[ED25519.length + point.length];
        System.arraycopy(ED25519, 0, encoded, 0, ED25519.length);
        System.arraycopy(point, 0, encoded, ED25519.length, point.length);
        yield Optional.of(
            KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded)));
      }
      default -> Optional.empty();
    };
  }

  private static BigInteger number(JsonNode jwk, String field) {
    return new BigInteger(1, Base64.getUrlDecoder().decode(jwk.path(field).asText("")));
  }
}
