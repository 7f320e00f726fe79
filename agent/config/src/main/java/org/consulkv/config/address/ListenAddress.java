package org.consulkv.config.address;

import java.nio.file.Path;
import org.consulkv.net.AddressFormat;

/// An address to listen on.
public sealed interface ListenAddress {
  /// @param host a numeric IP address
  record Tcp(String host, int port) implements ListenAddress {
    @Override
    public String toString() {
      return AddressFormat.hostPort(host, port);
    }
  }

  record Unix(Path path) implements ListenAddress {
    @Override
    public String toString() {
      return "unix://" + path;
    }
  }
}
