package org.consulkv.faults.node;

import java.util.List;

/// The host on which a node runs.
///
/// @param address to bind, at which others reach it
/// @param prefix command that starts the program on this host, as `ip netns exec n1`; it must
///   replace itself by the program, so that signals reach it
public record Host(String address, List<String> prefix) {
  public static final Host LOOPBACK = new Host("127.0.0.1", List.of());

  public Host {
    prefix = List.copyOf(prefix);
  }
}
