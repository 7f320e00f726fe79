package org.consulkv.login.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.configentry.ConfigTree;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.VirtualTime;

/// Hostile JWTs are refused with "Permission denied", never with another error. For a long run, add
/// `-Druns=100000`.
class JwtFuzzTest {
  private static final String HEADER = "{\"alg\":\"ES256\"}";
  private static final Map<String, String> CLAIMS =
      Map.of("iss", "\"idp\"", "aud", "\"consul\"", "nbf", "0", "exp", "4000000000");
  private static final List<String> ODD_VALUES =
      List.of(
          "null",
          "true",
          "-1",
          "1e999",
          "1e-999",
          "9".repeat(2_000),
          "\"\"",
          "\"\\ud800\"",
          "\"none\"",
          "\"HS256\"",
          "\"es256\"",
          "\"RS256\"",
          "\"ES512\"",
          "[]",
          "[null,[],{}]",
          "{\"a\":{}}",
          "[".repeat(5_000) + "]".repeat(5_000),
          "\"",
          "");

  private final AuthMethods methods = new AuthMethods(new VirtualTime(), new SystemRandomSource());
  private final KeyPair keys;
  private final AuthMethod method;

  JwtFuzzTest() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    keys = generator.generateKeyPair();
    String pem =
        "-----BEGIN PUBLIC KEY-----\n"
            + Base64.getEncoder().encodeToString(keys.getPublic().getEncoded());
    var config =
        (ConfigValue.Fields)
            ConfigTree.of(
                Map.of(
                    "JWTValidationPubKeys",
                    List.of(pem),
                    "JWTSupportedAlgs",
                    List.of("ES256", "ES512", "RS256"),
                    "BoundIssuer",
                    "idp",
                    "BoundAudiences",
                    List.of("consul"),
                    "ClaimMappings",
                    Map.of("name", "name", "/name/a", "a"),
                    "ListClaimMappings",
                    Map.of("groups", "groups")));
    method = new AuthMethod("ci", "jwt", "", "", Duration.ZERO, "", config, 0, 0);
  }

  @SeededTest(runs = 20)
  void refusesEveryModifiedToken(Gen gen) throws GeneralSecurityException {
    String valid = sign(HEADER, CLAIMS);
    assertThat(accepts(valid)).isTrue();
    String signed = valid.substring(0, valid.lastIndexOf('.') + 1);
    for (int i = 0; i < 25; i++) {
      int at = gen.below(valid.length() - 2); // the last character has unused bits
      String forged =
          gen.any(
              () -> valid.substring(0, at),
              () -> valid.substring(0, at) + gen.text("Aw0_-.=+ \0é", 3) + valid.substring(at + 1),
              () -> signed + base64(gen.bytes(80).toArray()),
              () -> signed + base64(new byte[64]),
              () -> base64(oddHeader(gen).getBytes(UTF_8)) + signed.substring(signed.indexOf('.')),
              () -> base64(gen.bytes(80).toArray()) + valid.substring(valid.indexOf('.')));
      assertThat(accepts(forged)).as(forged).isEqualTo(forged.equals(valid));
    }
  }

  @SeededTest(runs = 20)
  void checksSignedTokensWithValuesOfAnyType(Gen gen) throws GeneralSecurityException {
    assertThat(accepts(sign(oddHeader(gen), CLAIMS))).isFalse();
    for (String name : List.of("iss", "aud", "exp", "nbf", "iat", "name", "groups")) {
      Map<String, String> claims = new HashMap<>(CLAIMS);
      claims.put(name, gen.oneOf(ODD_VALUES));
      if (accepts(sign(HEADER, claims))) {
        assertThat(name).as("accepted %s", claims).isNotIn("iss", "aud", "exp");
      }
    }
  }

  private static String oddHeader(Gen gen) {
    return gen.oneOf("{\"alg\":", "{\"alg\":\"ES256\",\"crit\":") + gen.oneOf(ODD_VALUES) + "}";
  }

  private boolean accepts(String jwt) {
    try {
      var _ = methods.login(method, List.of(), jwt, "");
      return true;
    } catch (ApiException e) {
      assertThat(e.kind()).as(jwt).isEqualTo(ErrorKind.FORBIDDEN);
      return false;
    }
  }

  private String sign(String header, Map<String, String> claims) throws GeneralSecurityException {
    StringJoiner json = new StringJoiner(",", "{", "}");
    new TreeMap<>(claims).forEach((name, value) -> json.add('"' + name + "\":" + value));
    String signed = base64(header.getBytes(UTF_8)) + "." + base64(json.toString().getBytes(UTF_8));
    Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
    signature.initSign(keys.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return signed + "." + base64(signature.sign());
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
