package org.consulkv.base.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import org.consulkv.net.PrivateKeys;

/// Reads [PrivateKeys] from PEM files.
public final class PemKey {
  private PemKey() {}

  /// Reads the private key of a certificate.
  ///
  /// @throws IOException with the file's name, if the file cannot be read or contains no such key
  public static PrivateKey read(Path file, Certificate certificate) throws IOException {
    return read(PemStores.read(file), file, certificate);
  }

  static PrivateKey read(byte[] pem, Path file, Certificate certificate) throws IOException {
    try {
      return parse(pem, file, certificate);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("malformed private key in " + file + ": " + e.getMessage(), e);
    }
  }

  private static PrivateKey parse(byte[] pem, Path file, Certificate certificate)
      throws IOException, GeneralSecurityException {
    PemBlock block =
        PemBlock.in(pem).stream()
            .filter(it -> it.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> new IOException("no private key in " + file));
    if (block.isEncrypted()) {
      throw new IOException(
          "the private key in " + file + " is encrypted; decrypt it with \"openssl pkey\"");
    }
    return PrivateKeys.decode(block.bytes(), certificate);
  }
}
