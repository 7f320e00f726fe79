package org.consulkv.base.pem;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import org.consulkv.net.PrivateKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Files as `openssl ecparam -genkey` and `openssl req -x509` write them.
class PemKeyTest {
  private static final String P256_KEY =
      """
      -----BEGIN EC PARAMETERS-----
      BggqhkjOPQMBBw==
      -----END EC PARAMETERS-----
      -----BEGIN EC PRIVATE KEY-----
      MHcCAQEEICXTXL3Zw7zFTyDWr8M1plEsf9uB22Zm6QumDbcDfXrCoAoGCCqGSM49
      AwEHoUQDQgAEbewtjLxDXlvs2Fl/xLkpG52JcEJjTyEUEki4r8gTdKOb3/FbFTb8
      gaBocXHwAgoxHGVT07yqGTntGA8tfQXmMA==
      -----END EC PRIVATE KEY-----
      """;
  static final String P256_CERTIFICATE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBdDCCARugAwIBAgIUAq2nPKurS2+QFy9QJZQrnHygMJwwCgYIKoZIzj0EAwIw
      DzENMAsGA1UEAwwEdGVzdDAgFw0yNjEyMTgwMDE5NDFaGA8yMTI2MTEyNDAwMTk0
      MVowDzENMAsGA1UEAwwEdGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABG3s
      LYy8Q15b7NhZf8S5KRudiXBCY08hFBJIuK/IE3Sjm9/xWxU2/IGgaHFx8AIKMRxl
      U9O8qhk57RgPLX0F5jCjUzBRMB0GA1UdDgQWBBStqyaZ5cT/bxpV8BngxiU7Kqsq
      iTAfBgNVHSMEGDAWgBStqyaZ5cT/bxpV8BngxiU7KqsqiTAPBgNVHRMBAf8EBTAD
      AQH/MAoGCCqGSM49BAMCA0cAMEQCIDL8Wj0pN67K/pEgqEcV8fMhv1Adt5gp3xwC
      9r8td7bQAiBHY9qWBoEr4Joktyiu4THpjNDEQMverdYuiA1GfyOqQw==
      -----END CERTIFICATE-----
      """;

  /// Its encoding needs a length of more than 127.
  private static final String P521_KEY =
      """
      -----BEGIN EC PARAMETERS-----
      BgUrgQQAIw==
      -----END EC PARAMETERS-----
      -----BEGIN EC PRIVATE KEY-----
      MIHcAgEBBEIAKgOS+EfiSzcbF3Fd5gjULyI3BjtI+lC2LwN4Pwg+S58t9I9CKUdx
      o7Ai40wchw2q8BRSOzHTfVmZyBy8viMUcgSgBwYFK4EEACOhgYkDgYYABAF2ZTVy
      f2F57KrXMBR/yA2TdccqSBLTrsKHxuRwkU/MnnSX1nCluOspycaWbLD7pvUMRgE/
      vLR5kWyxR1DV3+RyvwGZAfKcTG/dSobUwiE3dZT6mMC7fTkjG5KKsgEZP36YRzYh
      pI1lf3uQFAxkxlEesz5dIqKRhPAQevL9CnNTVLSz8w==
      -----END EC PRIVATE KEY-----
      """;

  private static final String P521_CERTIFICATE =
      """
      -----BEGIN CERTIFICATE-----
      MIIB/DCCAV6gAwIBAgIUWigSbRnZYlZljfyGtdVlnR/3/3gwCgYIKoZIzj0EAwIw
      DzENMAsGA1UEAwwEdGVzdDAgFw0yNjEyMTgwMDE5NDFaGA8yMTI2MTEyNDAwMTk0
      MVowDzENMAsGA1UEAwwEdGVzdDCBmzAQBgcqhkjOPQIBBgUrgQQAIwOBhgAEAXZl
      NXJ/YXnsqtcwFH/IDZN1xypIEtOuwofG5HCRT8yedJfWcKW46ynJxpZssPum9QxG
      AT+8tHmRbLFHUNXf5HK/AZkB8pxMb91KhtTCITd1lPqYwLt9OSMbkoqyARk/fphH
      NiGkjWV/e5AUDGTGUR6zPl0iopGE8BB68v0Kc1NUtLPzo1MwUTAdBgNVHQ4EFgQU
      3xPNIsmol3XJZojqaD7b0011HVMwHwYDVR0jBBgwFoAU3xPNIsmol3XJZojqaD7b
      0011HVMwDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgOBiwAwgYcCQgEOf0JW
      BnqptUbxUsEOESi5gtOy9Tx9BzvlN4jIu4byhdz5nJtonp70l6nzcFbiiLFHIqAp
      lv6d2qdZaOWSCDL8GQJBHu5usrVE0s7gl6uvr0VL36c5OHXe0+7VBj5vvB6TQ/RJ
      5iDVZScx9D5J0X7gZAX0QYoOk88cEbDHP1T+9HN5CPY=
      -----END CERTIFICATE-----
      """;

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "RSA, 512, 512",
    "RSA, 512, 768",
    "RSASSA-PSS, 512, 512",
    "EC, 256, 256",
    "Ed25519, 255, 255"
  })
  void aKeyMatchesOnlyItsOwnPublicKey(String type, int bits, int otherBits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
    generator.initialize(bits);
    KeyPair own = generator.generateKeyPair();
    generator.initialize(otherBits);
    assertThat(PrivateKeys.matches(own.getPrivate(), own.getPublic())).isTrue();
    assertThat(PrivateKeys.matches(own.getPrivate(), generator.generateKeyPair().getPublic()))
        .isFalse();
  }

  @Test
  void readsEllipticCurveKeysInTheOlderFormat() throws Exception {
    assertFits(P256_KEY, P256_CERTIFICATE);
    assertFits(P521_KEY, P521_CERTIFICATE);
  }

  private void assertFits(String key, String certificate) throws Exception {
    Certificate parsed =
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(certificate.getBytes(StandardCharsets.US_ASCII)));
    PrivateKey read = PemKey.read(Files.writeString(folder.resolve("key.pem"), key), parsed);
    Signature signing = Signature.getInstance("SHA256withECDSA");
    signing.initSign(read);
    signing.update(new byte[] {1, 2, 3});
    byte[] signature = signing.sign();
    signing.initVerify(parsed);
    signing.update(new byte[] {1, 2, 3});
    assertThat(signing.verify(signature)).isTrue();
  }
}
