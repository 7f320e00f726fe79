package org.consulkv.faults.node;

import org.consulkv.testkit.machine.FreePort;

/// The ports of a node.
///
/// @param dns -1 for none
public record Ports(int http, int server, int serfLan, int serfWan, int dns) {
  /// The default ports, for a node that is alone on its host.
  public static final Ports DEFAULT = new Ports(8500, 8300, 8301, 8302, -1);

  /// Unused ports of the loopback address.
  public static Ports free() {
    return new Ports(
        FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next(), FreePort.next());
  }
}
