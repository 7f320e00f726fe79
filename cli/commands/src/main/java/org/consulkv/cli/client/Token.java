package org.consulkv.cli.client;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.consulkv.base.file.TextFiles;

/// The token of a client. A token file is read again for each request, so every command follows a
/// rotation.
///
/// While the file is missing, unreadable or empty, as it may be during its replacement, the last
/// secret stays in use. A pipe is read only once.
///
/// Threading: thread-safe.
public final class Token {
  public static final Token NONE = of("");

  /// Empty if the secret is fixed.
  private final String path;

  private String secret; // guarded by this object's lock

  private Token(String path, String secret) {
    this.path = path;
    this.secret = secret;
  }

  /// @param secret empty for no token
  public static Token of(String secret) {
    return new Token("", secret);
  }

  /// @param path empty for none
  /// @param secret applies until the file has another one; it is what the caller has read
  public static Token inFile(String path, String secret) {
    return new Token(path, secret);
  }

  /// Returns the secret in a file, without the white space around it.
  public static String read(String path) throws IOException {
    try (InputStream file = new FileInputStream(path)) {
      return TextFiles.decode(file.readAllBytes(), path).strip();
    }
  }

  /// Returns the current secret; empty for none.
  public synchronized String secret() {
    try {
      String stored = !path.isEmpty() && new File(path).isFile() ? read(path) : "";
      secret = stored.isEmpty() ? secret : stored;
    } catch (IOException _) {
      // If the last secret is no longer valid, the agent's refusal is reported.
    }
    return secret;
  }
}
