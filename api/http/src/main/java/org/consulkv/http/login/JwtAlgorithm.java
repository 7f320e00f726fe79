package org.consulkv.http.login;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The signatures that a JWT may have (RFC 7518, section 3.1; RFC 8037), without those by a shared
/// secret and without `none`.
enum JwtAlgorithm {
  RS256("SHA256withRSA"),
  RS384("SHA384withRSA"),
  RS512("SHA512withRSA"),
  PS256("RSASSA-PSS"),
  PS384("RSASSA-PSS"),
  PS512("RSASSA-PSS"),
  ES256("SHA256withECDSAinP1363Format"),
  ES384("SHA384withECDSAinP1363Format"),
  ES512("SHA512withECDSAinP1363Format"),
  EDDSA("Ed25519");

  private static final int TRAILER = 1;

  private final String standardName;

  JwtAlgorithm(String standardName) {
    this.standardName = standardName;
  }

  /// The algorithm with this name in JWTs.
  static Optional<JwtAlgorithm> parse(String name) {
    return Stream.of(values()).filter(algorithm -> algorithm.word().equals(name)).findFirst();
  }

  /// The names of all algorithms in JWTs.
  static List<String> words() {
    return Stream.of(values()).map(JwtAlgorithm::word).toList();
  }

  private String word() {
    return this == EDDSA ? "EdDSA" : name();
  }

  /// Whether the key is of the algorithm's kind, for ECDSA also of its curve.
  private boolean fits(PublicKey key) {
    return switch (this) {
      case RS256, RS384, RS512, PS256, PS384, PS512 -> key instanceof RSAPublicKey;
      case ES256 -> isOnCurve(key, 256);
      case ES384 -> isOnCurve(key, 384);
      case ES512 -> isOnCurve(key, 521);
      case EDDSA -> key instanceof EdECPublicKey ed && ed.getParams().getName().equals("Ed25519");
    };
  }

  private static boolean isOnCurve(PublicKey key, int bits) {
    return key instanceof ECPublicKey point
        && point.getParams().getCurve().getField().getFieldSize() == bits;
  }

  boolean verifies(PublicKey key, byte[] signed, byte[] signature) {
    if (!fits(key)) {
      return false;
    }
    try {
      Signature verifier = Signature.getInstance(standardName);
      if (standardName.equals("RSASSA-PSS")) {
        int bits = Integer.parseInt(name().substring(2));
        String digest = String.format(Locale.ROOT, "SHA-%d", bits);
        verifier.setParameter(
            new PSSParameterSpec(digest, "MGF1", new MGF1ParameterSpec(digest), bits / 8, TRAILER));
      }
      verifier.initVerify(key);
      verifier.update(signed);
      return verifier.verify(signature);
    } catch (GeneralSecurityException e) {
      return false; // a signature of the wrong form is a wrong signature
    }
  }
}
