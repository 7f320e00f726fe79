package org.consulkv.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.consulkv.base.digest.Sha256;

/// Translates between the digest of a folder's files and the name under which it is published.
///
/// Anybody could test a guessed password against the digest. So the published name is the digest
/// encrypted with a secret that the servers give only to readers of the folder. An instance works
/// with digests, and translates when it publishes or reads a publication. Its proofs and refusals
/// therefore stay valid in a cluster with another secret.
///
/// @param secret empty if the servers have none, so that digests are published as they are
public record VersionNames(String secret) {
  public static final VersionNames PLAIN = new VersionNames("");

  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{12}");
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}");
  private static final Pattern DIGEST_IN_PATH = Pattern.compile("(?<=\\.\\.)[0-9a-f]{12}(?=-)");

  /// Fills the cipher's block, and shows whether a name was made with this secret.
  private static final String PADDING = "0000";

  private static final int KEY_BYTES = 16;

  /// Returns the published name of a digest. Any other text stays as it is.
  public String name(String digest) {
    return !secret.isEmpty() && DIGEST.matcher(digest).matches()
        ? crypt(Cipher.ENCRYPT_MODE, digest + PADDING)
        : digest;
  }

  /// Returns the digest for a published name. A name of another secret stays as it is.
  public String digest(String name) {
    if (secret.isEmpty() || !NAME.matcher(name).matches()) {
      return name;
    }
    String block = crypt(Cipher.DECRYPT_MODE, name);
    return block.endsWith(PADDING) ? block.substring(0, block.length() - PADDING.length()) : name;
  }

  /// Returns the notes to publish. A fault may quote a path, which contains a digest.
  public String notes(Publication own) {
    return DIGEST_IN_PATH.matcher(own.renamed(this::name).toNotes()).replaceAll("VERSION");
  }

  /// Equal files need equal names, so this is one block without a nonce. Blowfish has a block that
  /// is short enough for people to read.
  @SuppressWarnings("InsecureCryptoUsage")
  private String crypt(int mode, String block) {
    byte[] key = Arrays.copyOf(Sha256.of(secret.getBytes(UTF_8)), KEY_BYTES);
    try {
      Cipher cipher = Cipher.getInstance("Blowfish/ECB/NoPadding");
      cipher.init(mode, new SecretKeySpec(key, "Blowfish"));
      return HexFormat.of().formatHex(cipher.doFinal(HexFormat.of().parseHex(block)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks Blowfish", e);
    }
  }

  @Override
  public String toString() {
    return "VersionNames";
  }
}
