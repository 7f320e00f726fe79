package org.consulkv.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPairsTest {
  @ParameterizedTest
  @CsvSource({"ec, 256", "ec, 384", "ec, 521", "rsa, 2048"})
  void computesThePublicKeyOfEachSupportedKey(String type, int bits) throws Exception {
    KeyPair keys = KeyPairs.generate(type, bits);
    KeyPairs.requireSupported(keys.getPublic());
    assertThat(KeyPairs.parse(Issuer.pem(keys.getPrivate())).getPublic())
        .isEqualTo(keys.getPublic());
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ed25519", "X25519", "RSASSA-PSS", "DSA"})
  void refusesOtherTypesAndNamesTheSupportedOnes(String type) throws Exception {
    KeyPair keys = KeyPairGenerator.getInstance(type).generateKeyPair();
    String message = "unsupported key type; use ECDSA, or RSA without PSS";
    assertThatThrownBy(() -> KeyPairs.parse(Issuer.pem(keys.getPrivate()))).hasMessage(message);
    assertThatThrownBy(() -> KeyPairs.requireSupported(keys.getPublic())).hasMessage(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "brainpoolP256r1", "brainpoolP384r1", "secp224r1"})
  void refusesOtherCurvesEvenOfASupportedSize(String curve) {
    assertThatThrownBy(() -> KeyPairs.parse(keyOnCurve(ECNamedCurveTable.getOID(curve))))
        .hasMessageStartingWith("unsupported curve");
  }

  @Test
  void refusesASupportedCurveWithExplicitParameters() {
    assertThatThrownBy(() -> KeyPairs.parse(keyOnCurve(ECNamedCurveTable.getByName("P-256"))))
        .hasMessageEndingWith("instead of explicit parameters");
  }

  private static String keyOnCurve(ASN1Encodable curve) throws IOException {
    var key =
        new PrivateKeyInfo(
            new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, curve),
            new ECPrivateKey(224, BigInteger.TEN, null));
    return Issuer.pem("PRIVATE KEY", key.getEncoded());
  }
}
