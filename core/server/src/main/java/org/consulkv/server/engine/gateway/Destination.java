package org.consulkv.server.engine.gateway;

/// The agents that can answer a request which this one cannot.
public sealed interface Destination {
  Destination LEADER = new Leader();
  Destination ANY_SERVER = new AnyServer();

  /// The leader of this datacenter.
  record Leader() implements Destination {}

  /// Any server of this datacenter.
  record AnyServer() implements Destination {}

  /// Any server of another datacenter.
  record Datacenter(String name) implements Destination {}
}
