package org.consulkv.pki;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.consulkv.base.digest.Sha256;

/// Encrypts private keys with AES-256-GCM before they are stored.
///
/// @param keys in Base64; the first encrypts and all decrypt; empty to store keys unencrypted
public record KeyEncryption(List<String> keys) {
  /// Stores keys unencrypted.
  public static final KeyEncryption NONE = new KeyEncryption(List.of());

  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final int ID_BYTES = 8;

  /// @throws IllegalArgumentException if a key is not 32 bytes in Base64
  public KeyEncryption {
    keys = List.copyOf(keys);
    for (String key : keys) {
      if (Base64.getDecoder().decode(key).length != KEY_BYTES) {
        throw new IllegalArgumentException("a key must have " + KEY_BYTES + " bytes");
      }
    }
  }

  /// Identifies the key that encrypts; empty if there is none.
  public String keyId() throws GeneralSecurityException {
    return keys.isEmpty() ? "" : id(keys.getFirst());
  }

  /// Returns the nonce followed by the ciphertext, or the input if there is no key.
  public byte[] encrypt(byte[] plain) throws GeneralSecurityException {
    if (keys.isEmpty()) {
      return plain;
    }
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, keys.getFirst(), nonce).doFinal(plain);
    return ByteBuffer.allocate(NONCE_BYTES + encrypted.length).put(nonce).put(encrypted).array();
  }

  /// Whether data that was encrypted under this [#keyId] can be decrypted.
  public boolean canDecrypt(String keyId) throws GeneralSecurityException {
    return keyId.isEmpty() || find(keyId).isPresent();
  }

  /// @param keyId the [#keyId] at the time of the encryption
  public byte[] decrypt(byte[] stored, String keyId) throws GeneralSecurityException {
    if (keyId.isEmpty()) {
      return stored;
    }
    String key =
        find(keyId).orElseThrow(() -> new InvalidKeyException("no key with the id " + keyId));
    return cipher(Cipher.DECRYPT_MODE, key, Arrays.copyOf(stored, NONCE_BYTES))
        .doFinal(stored, NONCE_BYTES, stored.length - NONCE_BYTES);
  }

  private Optional<String> find(String keyId) throws GeneralSecurityException {
    for (String key : keys) {
      if (id(key).equals(keyId)) {
        return Optional.of(key);
      }
    }
    return Optional.empty();
  }

  private static String id(String key) {
    return HexFormat.of().formatHex(Sha256.of(Base64.getDecoder().decode(key)), 0, ID_BYTES);
  }

  private static Cipher cipher(int mode, String key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(Base64.getDecoder().decode(key), "AES"),
        new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }

  /// Omits the keys.
  @Override
  public String toString() {
    return "KeyEncryption[" + keys.size() + " keys]";
  }
}
