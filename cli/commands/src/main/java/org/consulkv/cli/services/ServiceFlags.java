package org.consulkv.cli.services;

import org.consulkv.base.text.Quoting;
import org.consulkv.cli.catalog.NodeMeta;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.net.HostPort;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;

/// The flags that describe one instance of a service.
final class ServiceFlags {
  private final Flag address;
  private final Flag agentless;
  private final Flag id;
  private final Flag kind;
  private final Flag meta;
  private final Flag name;
  private final Flag port;
  private final Flag socket;
  private final Flag tag;
  private final Flag taggedAddress;

  /// @param defaultId for the help
  ServiceFlags(FlagSet flags, String defaultId) {
    address =
        flags.string(
            "address",
            "HOST",
            "Address of the instance; by default, that of the node or this machine");
    agentless = flags.toggle("agentless", "Registers with the cluster instead of this agent");
    id = flags.string("id", "ID", "Identifies the instance; " + defaultId + " if omitted");
    kind =
        flags.string(
            "kind", "KIND", "Role in a service mesh, such as mesh-gateway; omit it otherwise");
    meta = flags.list("meta", "KEY=VALUE", "Attaches metadata to the instance");
    name = flags.string("name", "NAME", "Name under which clients discover the service");
    port = flags.integer("port", "0", "Port on which the instance listens");
    socket = flags.string("socket", "PATH", "Unix socket on which the instance listens");
    tag = flags.list("tag", "TAG", "Attaches a tag to the instance");
    taggedAddress =
        flags.list(
            "tagged-address", "NAME=ADDRESS", "Adds a named address, such as wan=203.0.113.7:443");
  }

  RegistrationMode placement() {
    return placement(agentless);
  }

  static RegistrationMode placement(Flag agentless) {
    if (!agentless.isSet()) {
      return RegistrationMode.DEFAULT;
    }
    return agentless.isOn() ? RegistrationMode.AGENTLESS : RegistrationMode.LOCAL;
  }

  boolean hasName() {
    return !name.text().isEmpty();
  }

  /// 0 if there is none.
  long port() {
    return port.number();
  }

  /// Empty for that of the node.
  String address() {
    return address.text();
  }

  /// The body of a registration.
  JsonObject definition() {
    JsonObject service = new JsonObject();
    service.putIfGiven("Kind", kind.text());
    service.putIfGiven("ID", id.text());
    service.put("Name", name.text());
    service.putIfGiven("Tags", tag.all());
    service.put("Port", portNumber());
    service.putIfGiven("Address", address.text());
    service.putIfGiven("SocketPath", socket.text());
    JsonObject pairs = new JsonObject();
    for (String pair : meta.all()) {
      int equals = NodeMeta.separator(pair, meta);
      pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
    }
    if (meta.isSet()) {
      service.put("Meta", pairs);
    }
    JsonObject addresses = new JsonObject();
    for (String pair : taggedAddress.all()) {
      int equals = NodeMeta.separator(pair, taggedAddress);
      addresses.put(pair.substring(0, equals), tagged(pair, equals));
    }
    return taggedAddress.isSet() ? service.put("TaggedAddresses", addresses) : service;
  }

  /// Parses `address` or `address:port`. The default port is the service's.
  private JsonObject tagged(String pair, int equals) {
    try {
      HostPort address = HostPort.parse(pair.substring(equals + 1), -1);
      return new JsonObject()
          .put("Address", address.host())
          .put(
              "Port",
              address.port() < 0 ? portNumber() : new JsonNumber(Integer.toString(address.port())));
    } catch (IllegalArgumentException e) {
      throw new CommandError(
          "invalid value " + Quoting.go(pair) + " for flag -tagged-address: " + e.getMessage());
    }
  }

  /// The agent checks the range.
  private JsonNumber portNumber() {
    return new JsonNumber(Long.toString(port.number()));
  }
}
