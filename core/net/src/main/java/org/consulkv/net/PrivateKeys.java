package org.consulkv.net;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;

/// Decodes private keys: PKCS #8, and the older formats PKCS #1 (RSA) and SEC 1 (elliptic curves).
/// Java supports only PKCS #8, so keys in the older formats are wrapped in it, with the algorithm
/// of the certificate.
public final class PrivateKeys {
  private static final byte[] VERSION_ZERO = {2, 1, 0};

  private PrivateKeys() {}

  /// Whether a private key creates signatures that a public key verifies. It does not if it is
  /// corrupt or belongs to another public key. RSA-PSS keys are compared only by their modulus.
  ///
  /// @throws GeneralSecurityException if the JDK cannot sign with this kind of key
  public static boolean matches(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    return switch (key.getAlgorithm()) {
      case "RSA" -> {
        try {
          yield signsAndVerifies("SHA256withRSA", key, publicKey);
        } catch (SignatureException _) {
          yield false; // the JDK reports a corrupt key, or one of another size, this way
        }
      }
      case "RSASSA-PSS" ->
          publicKey instanceof RSAKey rsa && rsa.getModulus().equals(((RSAKey) key).getModulus());
      case "EC" -> signsAndVerifies("SHA256withECDSA", key, publicKey);
      default -> signsAndVerifies(key.getAlgorithm(), key, publicKey);
    };
  }

  private static boolean signsAndVerifies(String algorithm, PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update((byte) 0);
    return signature.verify(signed);
  }

  public static PrivateKey decode(byte[] der, Certificate certificate)
      throws GeneralSecurityException {
    KeyFactory keys = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm());
    try {
      return keys.generatePrivate(new PKCS8EncodedKeySpec(der));
    } catch (InvalidKeySpecException _) { // some tools write the label of another format
      byte[] algorithmId = algorithmOf(certificate.getPublicKey().getEncoded());
      byte[] wrapped = Der.sequence(VERSION_ZERO, algorithmId, Der.octets(der));
      return keys.generatePrivate(new PKCS8EncodedKeySpec(wrapped));
    }
  }

  /// Returns the algorithm identifier, which is the first element of an encoded public key.
  private static byte[] algorithmOf(byte[] publicKey) {
    int start = 1 + lengthBytes(publicKey, 1);
    int end = start + 1 + lengthBytes(publicKey, start + 1) + length(publicKey, start + 1);
    byte[] algorithm = new byte[end - start];
    System.arraycopy(publicKey, start, algorithm, 0, algorithm.length);
    return algorithm;
  }

  private static int lengthBytes(byte[] der, int at) {
    return der[at] >= 0 ? 1 : 1 + (der[at] & 0x7f);
  }

  private static int length(byte[] der, int at) {
    if (der[at] >= 0) {
      return der[at];
    }
    int length = 0;
    for (int i = 1; i <= (der[at] & 0x7f); i++) {
      length = (length << 8) | (der[at + i] & 0xff);
    }
    return length;
  }
}
