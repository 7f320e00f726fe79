package org.consulkv.login.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.consulkv.base.pem.PemStores;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import org.consulkv.pki.SigningRequest;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.consulkv.testkit.tls.Identity;
import org.junit.jupiter.api.Named;

/// Certificates, keys and signing requests, and the tokens and key sets of identity providers. The
/// target adds Base64, through which a fuzzer cannot see.
public class PemFuzzTest extends FuzzTarget {
  private final X509Certificate certificate = Identity.selfSigned("a").certificate();

  @Override
  protected void decode(byte[] input) throws Exception {
    Named named = Named.of(input);
    byte[] content = named.content().shared();
    switch (named.name()) {
      case "certificate" -> certificate(pem("CERTIFICATE", content));
      case "request" -> request(pem("CERTIFICATE REQUEST", content));
      case "public" -> {
        var _ = JwtKey.fromPem(pem("PUBLIC KEY", content));
      }
      case "pkcs8" -> key(pem("PRIVATE KEY", content));
      case "sec1" -> key(pem("EC PRIVATE KEY", content));
      case "pkcs1" -> key(pem("RSA PRIVATE KEY", content));
      case "jwks" ->
          attempt(JsonDecodeException.class, () -> JwtKey.fromKeySet(JsonReader.read(content)));
      case "jwt" -> {
        String part = Base64.getUrlEncoder().withoutPadding().encodeToString(content);
        attempt(LoginException.class, () -> Jwt.parse(part + "." + part + ".AAAA"));
      }
      default -> {
        String text = new String(input, UTF_8);
        certificate(text);
        request(text);
        key(text);
        attempt(LoginException.class, () -> Jwt.parse(text));
      }
    }
  }

  private static void certificate(String pem) throws Exception {
    var _ = PemStores.authorities(pem.getBytes(UTF_8));
    var _ = JwtKey.fromPem(pem);
    attempt(
        GeneralSecurityException.class,
        () -> Issuer.parse(pem),
        read -> assertThat(Issuer.parse(Issuer.pem(read))).isEqualTo(read));
  }

  private static void request(String pem) throws Exception {
    attempt(GeneralSecurityException.class, () -> SigningRequest.parse(pem).verifiedKey());
  }

  private void key(String pem) throws Exception {
    attempt(
        GeneralSecurityException.class,
        () -> KeyPairs.parse(pem),
        keys ->
            assertThat(KeyPairs.parse(Issuer.pem(keys.getPrivate())).getPublic())
                .isEqualTo(keys.getPublic()));
    attempt(
        GeneralSecurityException.class,
        () -> {
          attempt(
              IOException.class, () -> PemStores.keys(List.of(certificate), pem, Path.of("key")));
          return pem;
        });
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
  }
}
