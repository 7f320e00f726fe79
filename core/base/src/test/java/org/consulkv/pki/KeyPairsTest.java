package org.consulkv.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyPair;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// RSA keys are small to save time; callers check the size.
class KeyPairsTest {
  @ParameterizedTest
  @CsvSource({"ec, 256", "ec, 384", "ec, 521", "rsa, 512"})
  void computesThePublicKeyOfEachSupportedKey(String type, int bits) throws Exception {
    KeyPair keys = KeyPairs.generate(type, bits);
    KeyPairs.requireSupported(keys.getPublic());
    assertThat(KeyPairs.parse(Issuer.pem(keys.getPrivate())).getPublic())
        .isEqualTo(keys.getPublic());
  }

  @ParameterizedTest
  @CsvSource({"Ed25519, 255", "X25519, 255", "RSASSA-PSS, 512", "DSA, 512"})
  void refusesOtherTypesAndNamesTheSupportedOnes(String type, int bits) throws Exception {
    KeyPair keys = KeyPairs.generate(type, bits);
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
        .hasMessageContaining("named curve");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 5, 6, 7, 8}) // the public exponent, the primes and the CRT values
  void refusesAnRsaKeyWithACorruptNumber(int position) throws Exception {
    var info = PrivateKeyInfo.getInstance(KeyPairs.generate("rsa", 512).getPrivate().getEncoded());
    ASN1Encodable[] numbers = ASN1Sequence.getInstance(info.parsePrivateKey()).toArray();
    numbers[position] =
        new ASN1Integer(ASN1Integer.getInstance(numbers[position]).getValue().flipBit(3));
    String pem = Issuer.pem("RSA PRIVATE KEY", new DERSequence(numbers).getEncoded());
    assertThatThrownBy(() -> KeyPairs.parse(pem)).hasMessageStartingWith("corrupt private key");
  }

  private static String keyOnCurve(ASN1Encodable curve) throws IOException {
    var key =
        new PrivateKeyInfo(
            new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, curve),
            new ECPrivateKey(224, BigInteger.TEN, null));
    return Issuer.pem("PRIVATE KEY", key.getEncoded());
  }
}
