package org.consulkv.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// The host name of this machine or container.
public final class MachineName {
  /// Empty if it is unknown.
  public static final String VALUE = read();

  private MachineName() {}

  /// Reads the name from the kernel if possible: resolving it may take seconds.
  private static String read() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException _) {
      return resolve();
    }
  }

  private static String resolve() {
    try {
      NameCache.prepareLookUp();
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException _) {
      return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
    }
  }
}
