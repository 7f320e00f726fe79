package org.consulkv.pki;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import org.jspecify.annotations.Nullable;

/// The private key of an authority, with the library that computes its signatures.
///
/// Threading: immutable.
final class SigningKey {
  private final PrivateKey key;

  /// Null for the JVM's default.
  private final @Nullable Provider provider;

  SigningKey(PrivateKey key) {
    this(key, null);
  }

  private SigningKey(PrivateKey key, @Nullable Provider provider) {
    this.key = key;
    this.provider = provider;
  }

  /// Moves an elliptic curve key to native code if that is available. RSA keys stay with the JDK,
  /// because BoringSSL refuses some that operators may have.
  SigningKey preferNativeCode() throws GeneralSecurityException {
    if (isRsa() || NativeCrypto.PROVIDER.isEmpty()) {
      return this;
    }
    Provider library = NativeCrypto.PROVIDER.get();
    return new SigningKey(
        (PrivateKey) KeyFactory.getInstance("EC", library).translateKey(key), library);
  }

  boolean isRsa() {
    return key.getAlgorithm().equals("RSA");
  }

  /// Signs the SHA-256 hash of the content.
  byte[] sign(byte[] content) throws GeneralSecurityException {
    String algorithm = isRsa() ? "SHA256withRSA" : "SHA256withECDSA";
    Signature signature =
        provider == null
            ? Signature.getInstance(algorithm)
            : Signature.getInstance(algorithm, provider);
    signature.initSign(key);
    signature.update(content);
    return signature.sign();
  }
}
