package org.consulkv.base.digest;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// SHA-256, which every JDK must provide.
public final class Sha256 {
  private Sha256() {}

  public static byte[] of(byte[] content) {
    return newDigest().digest(content);
  }

  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks SHA-256", e);
    }
  }
}
