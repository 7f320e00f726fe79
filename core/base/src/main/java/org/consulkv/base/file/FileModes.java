package org.consulkv.base.file;

import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/// Converts the numeric modes of `chmod`.
public final class FileModes {
  private FileModes() {}

  /// The permissions of the lowest nine bits.
  public static Set<PosixFilePermission> permissions(int mode) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 9; i++) {
      text.append((mode & (0400 >> i)) == 0 ? '-' : "rwx".charAt(i % 3));
    }
    return PosixFilePermissions.fromString(text.toString());
  }
}
