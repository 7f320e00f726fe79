package org.consulkv.gossip.wire;

import java.security.GeneralSecurityException;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;

/// Encrypts messages with AES-GCM. An encrypted message consists of a version byte, the nonce (12
/// bytes), and the ciphertext with its authentication tag (16 bytes).
///
/// @see "NIST SP 800-38D"
public final class GossipCipher {
  /// Bytes that encryption adds to a message.
  public static final int OVERHEAD = 1 + 12 + 16;

  /// A nonce must never be used twice with the same key.
  public static final int NONCE_LENGTH = 12;

  private static final int PADDED_VERSION = 0;
  private static final int VERSION = 1;
  private static final int TAG_BITS = 128;

  private GossipCipher() {}

  /// @param nonce [#NONCE_LENGTH] random bytes
  /// @param authenticated data that is authenticated as well, but not part of the result
  public static Bytes encrypt(Bytes key, Bytes nonce, Bytes plaintext, Bytes authenticated) {
    try {
      byte[] ciphertext =
          cipher(Cipher.ENCRYPT_MODE, key, nonce, authenticated).doFinal(plaintext.shared());
      Bytes version = Bytes.owning(new byte[] {VERSION});
      return version.concat(nonce).concat(Bytes.owning(ciphertext));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM", e);
    }
  }

  /// @param keys tried one after the other
  /// @param authenticated the same data as for [#encrypt]
  /// @throws MalformedException if no key fits, or the message was changed
  public static Bytes decrypt(List<Bytes> keys, Bytes encrypted, Bytes authenticated)
      throws MalformedException {
    if (encrypted.length() < OVERHEAD) {
      throw new MalformedException("the message is too short to be encrypted");
    }
    int version = encrypted.at(0);
    if (version != PADDED_VERSION && version != VERSION) {
      throw new MalformedException("not encrypted, or with an unknown version " + version);
    }
    Bytes nonce = encrypted.slice(1, 1 + NONCE_LENGTH);
    for (Bytes key : keys) {
      try {
        Cipher cipher = cipher(Cipher.DECRYPT_MODE, key, nonce, authenticated);
        int start = 1 + NONCE_LENGTH;
        byte[] plaintext = cipher.doFinal(encrypted.shared(), start, encrypted.length() - start);
        return version == PADDED_VERSION
            ? withoutPadding(Bytes.owning(plaintext))
            : Bytes.owning(plaintext);
      } catch (AEADBadTagException _) {
        // Try the next key.
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("AES-GCM", e);
      }
    }
    throw new KeyMismatchException(
        "No installed keys could decrypt the message; check that all agents have the same gossip"
            + " key (encrypt)");
  }

  /// Removes the padding of old versions. Each of its bytes contains its length.
  ///
  /// @see "RFC 5652, section 6.3"
  private static Bytes withoutPadding(Bytes text) throws MalformedException {
    int padding = text.isEmpty() ? 0 : text.at(text.length() - 1);
    if (padding == 0 || padding > text.length()) {
      throw new MalformedException("invalid padding of an encrypted message");
    }
    return text.slice(0, text.length() - padding);
  }

  private static Cipher cipher(int mode, Bytes key, Bytes nonce, Bytes authenticated)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(key.toArray(), "AES"),
        new GCMParameterSpec(TAG_BITS, nonce.toArray()));
    cipher.updateAAD(authenticated.shared());
    return cipher;
  }
}
