package org.consulkv.login.server;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.ByteUtils;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.text.ParseException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import tools.jackson.databind.JsonNode;

/// A public key that verifies the signatures of JWTs, with Nimbus JOSE+JWT. Ed25519 uses the JDK,
/// because Nimbus needs another library for it.
///
/// Nimbus gets only the algorithm, the signed bytes, the signature and the public key. Its parser
/// of tokens is not used, because it parses keys and certificates in the header before anything is
/// verified.
///
/// @param id empty if the key has none
record JwtKey(String id, PublicKey key) {
  private static final String PUBLIC_KEY = "-----BEGIN PUBLIC KEY-----";
  private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";

  /// The bytes before an Ed25519 key in its X.509 encoding (RFC 8410, section 4).
  private static final byte[] ED25519_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  /// The members of a JWK that define a public key. Nimbus would refuse the key for a defect in any
  /// other member, such as its certificates.
  private static final List<String> JWK_MEMBERS = List.of("kty", "crv", "n", "e", "x", "y");

  /// Bounds the arithmetic on hostile keys. The JDK's largest RSA modulus has 2,731 characters.
  private static final int MAX_MEMBER_LENGTH = 4096;

  /// Whether the signature is valid. It is not if this key is of another type or curve than the
  /// algorithm requires.
  boolean verifies(String algorithm, byte[] signed, byte[] signature) {
    var header = new JWSHeader(JWSAlgorithm.parse(algorithm));
    try {
      if (header.getAlgorithm().equals(JWSAlgorithm.EdDSA)) {
        Signature verifier = Signature.getInstance("Ed25519");
        verifier.initVerify(key);
        verifier.update(signed);
        return verifier.verify(signature);
      }
      return new DefaultJWSVerifierFactory()
          .createJWSVerifier(header, key)
          .verify(header, signed, Base64URL.encode(signature));
    } catch (JOSEException | GeneralSecurityException _) {
      return false;
    }
  }

  /// Reads a PEM block `PUBLIC KEY` or `CERTIFICATE`; empty if it is malformed.
  static Optional<JwtKey> fromPem(String text) {
    String pem = text.strip();
    try {
      if (pem.startsWith(CERTIFICATE)) {
        return Optional.of(new JwtKey("", Issuer.parse(pem).getPublicKey()));
      }
      if (!pem.startsWith(PUBLIC_KEY)) {
        return Optional.empty();
      }
      String base64 = pem.substring(PUBLIC_KEY.length()).split("-----END", 2)[0];
      byte[] encoded = Base64.getMimeDecoder().decode(base64);
      return Stream.of("RSA", "EC", "Ed25519")
          .flatMap(type -> decode(type, encoded).stream())
          .findFirst()
          .map(key -> new JwtKey("", key));
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Reads the keys for signatures in a JWK set. Skips malformed keys and unknown types (RFC 7517,
  /// section 5).
  static List<JwtKey> fromKeySet(JsonNode set) {
    return set.path("keys")
        .valueStream()
        .filter(jwk -> !jwk.hasNonNull("use") || jwk.path("use").asString("").equals("sig"))
        .flatMap(jwk ->
            publicKey(jwk).map(key -> new JwtKey(jwk.path("kid").asString(""), key)).stream())
        .toList();
  }

  private static Optional<PublicKey> publicKey(JsonNode jwk) {
    Map<String, Object> members = new HashMap<>();
    for (String name : JWK_MEMBERS) {
      String value = jwk.path(name).stringValue(null);
      if (value != null && value.length() <= MAX_MEMBER_LENGTH) {
        members.put(name, value);
      }
    }
    try {
      return switch (JWK.parse(members)) {
        case OctetKeyPair pair when pair.getCurve().equals(Curve.Ed25519) ->
            decode("Ed25519", ByteUtils.concat(ED25519_PREFIX, pair.getDecodedX()));
        case AsymmetricJWK pair -> Optional.of(pair.toPublicKey());
        default -> Optional.empty();
      };
    } catch (ParseException | JOSEException | RuntimeException _) {
      return Optional.empty(); // the JDK throws RuntimeException for coordinates that are too large
    }
  }

  /// Decodes a key in its X.509 encoding; empty if it is malformed or of another type.
  private static Optional<PublicKey> decode(String type, byte[] encoded) {
    try {
      return Optional.of(KeyPairs.decodePublic(type, encoded));
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }
}
