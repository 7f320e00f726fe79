package org.consulkv.config;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.address.ListenAddress.Tcp;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.config.cluster.PortConfig;
import org.consulkv.config.source.ConfigException;

/// Finds listeners that need the same address. An agent that starts notices them when it binds.
final class PortCollisions {
  private record Listener(String key, ListenAddress address) {}

  private final List<Listener> listeners = new ArrayList<>();

  private PortCollisions() {}

  /// @throws ConfigException if two listeners collide
  static void requireNone(AgentConfig config) {
    AddressConfig addresses = config.addresses();
    PortConfig ports = config.ports();
    PortCollisions all = new PortCollisions();
    addresses.dns().forEach(address -> all.add("ports.dns", address));
    addresses.http().forEach(address -> all.add("ports.http", address));
    addresses.https().forEach(address -> all.add("ports.https", address));
    config.proxyProtocol().addresses().forEach(address -> all.add("proxy_protocol.port", address));
    all.add("ports.serf_lan", addresses.serfLan(), ports.serfLan());
    if (config.role().server()) {
      all.add("ports.serf_wan", addresses.serfWan(), ports.serfWan());
      all.add("ports.server", addresses.bind(), ports.server());
    }
  }

  private void add(String key, String host, int port) {
    if (port > 0) {
      add(key, new Tcp(host, port));
    }
  }

  private void add(String key, ListenAddress address) {
    for (Listener other : listeners) {
      if (overlap(address, other.address())) {
        String shared = address instanceof Tcp tcp ? "port " + tcp.port() : "the same socket";
        throw new ConfigException(
            other.key().equals(key)
                ? key + " cannot listen on both " + other.address() + " and " + address
                : other.key() + " and " + key + " cannot both use " + shared);
      }
    }
    listeners.add(new Listener(key, address));
  }

  private static boolean overlap(ListenAddress first, ListenAddress second) {
    if (first instanceof Tcp one && second instanceof Tcp other) {
      return one.port() == other.port()
          && (includes(one.host(), other.host()) || includes(other.host(), one.host()));
    }
    return first.equals(second);
  }

  /// Whether a wildcard also includes addresses of the other family depends on the machine.
  private static boolean includes(String host, String other) {
    return host.equals(other)
        || (IpAddresses.isAny(host) && host.contains(":") == other.contains(":"));
  }
}
