package org.consulkv.base.file;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/// Describes failed file operations. For the most frequent ones, the message of Java's exception is
/// only the file's name.
public final class FileErrors {
  private FileErrors() {}

  /// Whether a file system has failed, and not a connection. Java reports a failed write with only
  /// the text of the system. That is compared as a whole, because other messages contain names.
  public static boolean isOfDisk(IOException failure) {
    return failure instanceof FileSystemException
        || String.valueOf(failure.getMessage())
            .matches(
                "No space left on device|Dis[ck] quota exceeded|Read-only file system|Input/output"
                    + " error");
  }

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
