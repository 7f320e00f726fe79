package org.consulkv.pki;

import org.bouncycastle.crypto.digests.Blake2bDigest;

/// BLAKE2b with a digest of 32 bytes and no key (RFC 7693), which the JDK does not have.
///
/// The first call loads Bouncy Castle, so do not call it during the start.
public final class Blake2b {
  private Blake2b() {}

  public static byte[] digest(byte[] message) {
    var blake2b = new Blake2bDigest(256);
    byte[] digest = new byte[blake2b.getDigestSize()];
    blake2b.update(message, 0, message.length);
    blake2b.doFinal(digest, 0);
    return digest;
  }
}
