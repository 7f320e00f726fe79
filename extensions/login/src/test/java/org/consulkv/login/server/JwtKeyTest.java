package org.consulkv.login.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Signs tokens and writes keys with the JDK alone, as a cross-check of Nimbus.
class JwtKeyTest {
  static final List<String> ALGORITHMS =
      List.of(
          "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA");

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final KeyPair RSA = generate("RSA", 2048);
  private static final KeyPair P256 = generate("EC", 256);
  private static final KeyPair P384 = generate("EC", 384);
  private static final KeyPair P521 = generate("EC", 521);
  private static final KeyPair ED25519 = generate("Ed25519", 255);
  private static final List<KeyPair> PAIRS = List.of(RSA, P256, P384, P521, ED25519);

  @ParameterizedTest
  @FieldSource("ALGORITHMS")
  void verifiesOnlyWithTheKeyThatSigned(String algorithm) throws GeneralSecurityException {
    String token = sign(header(algorithm), algorithm, pair(algorithm));
    for (KeyPair pair : PAIRS) {
      boolean signer = pair.equals(pair(algorithm));
      assertThat(accepts(token, keySet(jwk(pair)))).isEqualTo(signer);
      assertThat(accepts(token, List.of(JwtKey.fromPem(pem(pair)).orElseThrow())))
          .isEqualTo(signer);
    }
  }

  @ParameterizedTest
  @FieldSource("ALGORITHMS")
  @IntegrationTier
  void refusesASignatureOfAnotherAlgorithmThanTheHeaderNames(String named)
      throws GeneralSecurityException {
    for (String used : ALGORITHMS) {
      String token = sign(header(named), used, pair(used));
      assertThat(accepts(token, keySet(jwk(pair(used))))).as(used).isEqualTo(used.equals(named));
    }
  }

  @Test
  void refusesACurveThatDoesNotBelongToTheAlgorithm() throws GeneralSecurityException {
    assertThat(accepts(sign(header("ES256"), "ES256", P384), keySet(jwk(P384)))).isFalse();
  }

  @Test
  void refusesEdDsaWithEd448() throws GeneralSecurityException {
    KeyPair pair = generate("Ed448", 448);
    Signature signature = Signature.getInstance("Ed448");
    signature.initSign(pair.getPrivate());
    String signed = signingInput(header("EdDSA"));
    signature.update(signed.getBytes(UTF_8));
    String token = signed + "." + base64(signature.sign());

    assertThat(accepts(token, List.of(new JwtKey("", pair.getPublic())))).isFalse();
  }

  @Test
  void refusesAPublicKeyAsASharedSecret() throws GeneralSecurityException {
    byte[] secret = RSA.getPublic().getEncoded();
    String signed = signingInput(header("HS256"));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(secret, "HmacSHA256"));
    String token = signed + "." + base64(mac.doFinal(signed.getBytes(UTF_8)));
    ObjectNode shared = JSON.objectNode().put("kty", "oct").put("k", base64(secret));

    assertThat(keySet(shared)).isEmpty();
    assertThat(accepts(token, keySet(jwk(RSA), shared))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "HS256", "ES256K", "Ed25519", "Ed448", "rs256", "RSA-OAEP"})
  void refusesToConfigureOtherAlgorithms(String algorithm) {
    assertThatThrownBy(() -> config(List.of(algorithm)))
        .hasMessageContaining("has the unknown algorithm " + algorithm);
  }

  @Test
  void ignoresKeysAndCertificatesInTheHeader() throws GeneralSecurityException {
    ObjectNode embedded = jwk(P256);
    embedded.putArray("x5c").add("not a certificate");
    ObjectNode header = header("ES256").put("jku", "not a URL").set("jwk", embedded);
    String token = sign(header, "ES256", P256);

    assertThat(accepts(token, keySet(jwk(RSA)))).isFalse();
    assertThat(accepts(token, keySet(jwk(P256)))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "\n", "!", "é"})
  void refusesCharactersThatAreNotBase64InASignature(String extra) throws GeneralSecurityException {
    assertThat(accepts(sign(header("ES256"), "ES256", P256) + extra, keySet(jwk(P256)))).isFalse();
  }

  @Test
  void comparesKeyIdsIfTheTokenAndTheKeyHaveOne() throws GeneralSecurityException {
    String withId = sign(header("ES256").put("kid", "a"), "ES256", P256);
    String withoutId = sign(header("ES256"), "ES256", P256);

    assertThat(accepts(withId, keySet(jwk(P256).put("kid", "a")))).isTrue();
    assertThat(accepts(withId, keySet(jwk(P256).put("kid", "b")))).isFalse();
    assertThat(accepts(withId, keySet(jwk(P256)))).isTrue();
    assertThat(accepts(withoutId, keySet(jwk(P256).put("kid", "b")))).isTrue();
  }

  @Test
  void skipsKeysForEncryption() {
    assertThat(keySet(jwk(RSA).put("use", "enc"), jwk(RSA).put("use", "sig"))).hasSize(1);
  }

  @Test
  void ignoresTheMembersOfAKeyThatVerificationDoesNotNeed() {
    ObjectNode key = jwk(RSA).put("x5u", "not a URL").put("exp", "never").put("key_ops", 1);
    key.putArray("x5c").add("not a certificate");
    assertThat(keySet(key)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RS256", "ES256", "EdDSA"})
  void usesAKeyAfterMalformedOnes(String algorithm) throws GeneralSecurityException {
    String token = sign(header(algorithm), algorithm, pair(algorithm));
    ObjectNode valid = jwk(pair(algorithm));
    valid
        .propertyNames()
        .forEach(member -> {
          for (ObjectNode malformed :
              List.of(
                  valid.deepCopy().without(member),
                  valid.deepCopy().putNull(member),
                  valid.deepCopy().put(member, 1),
                  valid.deepCopy().put(member, ""),
                  valid.deepCopy().put(member, "!"),
                  valid.deepCopy().put(member, "AQ"),
                  valid.deepCopy().put(member, "_".repeat(4_000)),
                  valid.deepCopy().set(member, JSON.arrayNode()))) {
            assertThat(accepts(token, keySet(malformed, valid))).as("%s", malformed).isTrue();
          }
        });
  }

  /// A multiple of the field's prime keeps the point on its curve.
  @Test
  void skipsKeysWithCoordinatesBeyondTheirField() {
    var key = (ECPublicKey) P256.getPublic();
    BigInteger prime = ((ECFieldFp) key.getParams().getCurve().getField()).getP();
    assertThat(keySet(jwk(P256).put("x", base64(key.getW().getAffineX().add(prime.shiftLeft(8))))))
        .isEmpty();
  }

  /// The leading zeros keep the point on its curve.
  @Test
  void skipsKeysWithOverlongNumbers() {
    ObjectNode key = jwk(P256);
    assertThat(keySet(key.put("x", "A".repeat(8_000) + key.path("x").asString()))).isEmpty();
  }

  private static boolean accepts(String token, List<JwtKey> keys) {
    try {
      return Jwt.parse(token).isSignedBy(config(ALGORITHMS), keys);
    } catch (LoginException _) {
      return false;
    }
  }

  private static JwtConfig config(List<String> algorithms) {
    return JwtConfig.of((ConfigValue.Fields) ConfigTree.of(Map.of("JWTSupportedAlgs", algorithms)));
  }

  private static List<JwtKey> keySet(ObjectNode... keys) {
    ObjectNode set = JSON.objectNode();
    Stream.of(keys).forEach(set.putArray("keys")::add);
    return JwtKey.fromKeySet(set);
  }

  private static KeyPair pair(String algorithm) {
    return switch (algorithm) {
      case "ES256" -> P256;
      case "ES384" -> P384;
      case "ES512" -> P521;
      case "EdDSA" -> ED25519;
      default -> RSA;
    };
  }

  private static KeyPair generate(String type, int bits) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
      generator.initialize(bits);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static String pem(KeyPair pair) {
    return "-----BEGIN PUBLIC KEY-----\n"
        + Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded())
        + "\n-----END PUBLIC KEY-----\n";
  }

  private static ObjectNode jwk(KeyPair pair) {
    ObjectNode jwk = JSON.objectNode();
    return switch (pair.getPublic()) {
      case RSAPublicKey key ->
          jwk.put("kty", "RSA")
              .put("n", base64(key.getModulus()))
              .put("e", base64(key.getPublicExponent()));
      case ECPublicKey key ->
          jwk.put("kty", "EC")
              .put("crv", "P-" + key.getParams().getCurve().getField().getFieldSize())
              .put("x", base64(key.getW().getAffineX()))
              .put("y", base64(key.getW().getAffineY()));
      default ->
          jwk.put("kty", "OKP")
              .put("crv", "Ed25519")
              .put("x", base64(Arrays.copyOfRange(pair.getPublic().getEncoded(), 12, 44)));
    };
  }

  private static ObjectNode header(String algorithm) {
    return JSON.objectNode().put("alg", algorithm);
  }

  private static String signingInput(ObjectNode header) {
    return base64(header.toString().getBytes(UTF_8)) + "." + base64("{}".getBytes(UTF_8));
  }

  private static String sign(ObjectNode header, String algorithm, KeyPair pair)
      throws GeneralSecurityException {
    String bits = algorithm.substring(2);
    Signature signature =
        Signature.getInstance(
            switch (algorithm.substring(0, 2)) {
              case "RS" -> "SHA" + bits + "withRSA";
              case "PS" -> "RSASSA-PSS";
              case "ES" -> "SHA" + bits + "withECDSAinP1363Format";
              default -> "Ed25519";
            });
    if (algorithm.startsWith("PS")) {
      String digest = "SHA-" + bits;
      signature.setParameter(
          new PSSParameterSpec(
              digest, "MGF1", new MGF1ParameterSpec(digest), Integer.parseInt(bits) / 8, 1));
    }
    String signed = signingInput(header);
    signature.initSign(pair.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return signed + "." + base64(signature.sign());
  }

  private static String base64(BigInteger number) {
    return base64(number.toByteArray());
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
