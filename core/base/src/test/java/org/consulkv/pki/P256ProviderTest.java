package org.consulkv.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class P256ProviderTest {
  private static final String ECDSA = "SHA256withECDSA";
  private static final byte[] MESSAGE = {1, 2, 3};

  private final Provider ours = new P256Provider();
  private final Provider jdks = Security.getProvider("SunEC");

  private KeyPair keysOfTheJdk(String curve) throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC", jdks);
    generator.initialize(new ECGenParameterSpec(curve));
    return generator.generateKeyPair();
  }

  private static byte[] sign(Provider provider, KeyPair keys) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(ECDSA, provider);
    signature.initSign(keys.getPrivate());
    signature.update(MESSAGE);
    return signature.sign();
  }

  private static boolean verifies(Provider provider, PublicKey key, byte[] signed)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(ECDSA, provider);
    signature.initVerify(key);
    signature.update(MESSAGE);
    return signature.verify(signed);
  }

  @Test
  void itsKeysAndSignaturesAreThoseOfTheJdk() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC", ours);
    generator.initialize(((ECKey) keysOfTheJdk("secp256r1").getPublic()).getParams());
    KeyPair keys = generator.generateKeyPair();

    assertThat(verifies(jdks, keys.getPublic(), sign(ours, keys))).isTrue();
    assertThat(verifies(ours, keys.getPublic(), sign(jdks, keys))).isTrue();
    assertThat(generator.generateKeyPair().getPublic()).isNotEqualTo(keys.getPublic());
  }

  @Test
  void refusesEveryChangedSignatureAndAnotherKey() throws GeneralSecurityException {
    KeyPair keys = keysOfTheJdk("secp256r1");
    byte[] signed = sign(jdks, keys);

    for (int i = 0; i < signed.length; i++) {
      byte[] changed = signed.clone();
      changed[i] ^= 1;
      assertThat(verifies(ours, keys.getPublic(), changed)).as("byte %d", i).isFalse();
    }
    for (String hex : List.of("", "3006020100020100", HexFormat.of().formatHex(signed) + "00")) {
      assertThat(verifies(ours, keys.getPublic(), HexFormat.of().parseHex(hex))).as(hex).isFalse();
    }
    assertThat(verifies(ours, keysOfTheJdk("secp256r1").getPublic(), signed)).isFalse();
  }

  @Test
  void refusesAPointThatIsNotOnTheCurve() throws GeneralSecurityException {
    var key = (ECPublicKey) keysOfTheJdk("secp256r1").getPublic();
    var beside = new ECPoint(key.getW().getAffineX(), key.getW().getAffineY().xor(BigInteger.ONE));
    PublicKey invalid =
        KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(beside, key.getParams()));

    assertThatThrownBy(() -> verifies(ours, invalid, MESSAGE))
        .isInstanceOf(InvalidKeyException.class);
  }

  @Test
  void leavesOtherCurvesToTheJdk() throws GeneralSecurityException {
    var key = (ECPublicKey) keysOfTheJdk("secp384r1").getPublic();

    assertThat(ours.getService("Signature", ECDSA).supportsParameter(key)).isFalse();
    assertThatThrownBy(() -> KeyPairGenerator.getInstance("EC", ours).initialize(key.getParams()))
        .isInstanceOf(InvalidAlgorithmParameterException.class);
  }
}
