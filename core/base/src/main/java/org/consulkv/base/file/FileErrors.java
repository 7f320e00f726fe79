package org.consulkv.base.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/// Describes failed file operations. For the most frequent ones, the message of Java's exception is
/// only the file's name.
public final class FileErrors {
  private FileErrors() {}

  /// Returns the operation, the file and the reason, such as `open /etc/a.pem: no such file or
  /// directory`.
  public static String describe(IOException e) {
    return switch (e) {
      case NoSuchFileException missing ->
          "open " + missing.getFile() + ": no such file or directory";
      case AccessDeniedException denied -> "open " + denied.getFile() + ": permission denied";
      default -> e.getMessage() == null ? e.toString() : e.getMessage();
    };
  }
}
