package org.consulkv.pki;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.util.Optional;

/// A new key on the curve P-256 for the certificate of a service.
///
/// Threading: immutable.
public final class LeafKey {
  private static final int BITS = 256;

  private final KeyPair keys;

  private LeafKey(KeyPair keys) {
    this.keys = keys;
  }

  /// Uses native code if it is available. The first call loads the library.
  public static LeafKey generate() throws GeneralSecurityException {
    Optional<Provider> provider = NativeCrypto.PROVIDER;
    if (provider.isEmpty()) {
      return new LeafKey(Issuer.newKeys());
    }
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", provider.get());
    generator.initialize(BITS);
    return new LeafKey(generator.generateKeyPair());
  }

  /// In X.509 encoding.
  public byte[] publicKey() {
    return keys.getPublic().getEncoded();
  }

  /// As `EC PRIVATE KEY`, the format that Consul returns.
  public String privateKeyPem() throws GeneralSecurityException {
    return KeyPairs.sec1Pem(keys);
  }
}
