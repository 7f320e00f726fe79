package org.consulkv.http.catalog;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.definition.MeshDefinitionReader;
import org.consulkv.http.definition.DefinitionBodyFields;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// Reads nodes, services and checks in request bodies.
public final class CatalogBody {
  private static final List<String> NODE_FIELDS =
      List.of(
          "ID",
          "Node",
          "Address",
          "Datacenter",
          "TaggedAddresses",
          "Meta",
          "PeerName",
          "CreateIndex",
          "ModifyIndex");
  private static final List<String> SERVICE_FIELDS =
      List.of(
          "Kind",
          "ID",
          "Service",
          "Tags",
          "Address",
          "TaggedAddresses",
          "Meta",
          "Port",
          "SocketPath",
          "Weights",
          "EnableTagOverride",
          "Proxy",
          "Connect",
          "Locality",
          "ContentHash",
          "Datacenter",
          "PeerName",
          "CreateIndex",
          "ModifyIndex");
  private static final List<String> CHECK_FIELDS =
      List.of(
          "Node",
          "CheckID",
          "Name",
          "Status",
          "Notes",
          "Output",
          "ServiceID",
          "ServiceName",
          "ServiceTags",
          "Type",
          "Interval",
          "Timeout",
          "ExposedPort",
          "Definition",
          "PeerName",
          "CreateIndex",
          "ModifyIndex");

  /// Fields whose name ends in `Duration` are accepted but have no effect, as in Consul.
  private static final List<String> DEFINITION_FIELDS =
      List.of(
          "HTTP",
          "TLSServerName",
          "TLSSkipVerify",
          "Header",
          "Method",
          "Body",
          "DisableRedirects",
          "TCP",
          "TCPUseTLS",
          "UDP",
          "GRPC",
          "GRPCUseTLS",
          "H2PING",
          "H2PingUseTLS",
          "OSService",
          "AliasNode",
          "AliasService",
          "ScriptArgs",
          "Shell",
          "DockerContainerID",
          "TTL",
          "OutputMaxSize",
          "Interval",
          "IntervalDuration",
          "Timeout",
          "TimeoutDuration",
          "DeregisterCriticalServiceAfter",
          "DeregisterCriticalServiceAfterDuration");

  private CatalogBody() {}

  /// @param fields null for an empty node
  public static Node node(@Nullable JsonObject fields, String datacenter)
      throws JsonDecodeException {
    if (fields == null) {
      return new Node("", "", "", datacenter, null, null, 0, 0);
    }
    fields.onlyKnows(NODE_FIELDS);
    String given = fields.text("Datacenter");
    return new Node(
        fields.text("ID"),
        fields.text("Node"),
        fields.text("Address"),
        given.isEmpty() ? datacenter : given,
        fields.textMap("TaggedAddresses"),
        fields.textMap("Meta"),
        0,
        fields.unsigned("ModifyIndex"));
  }

  /// @param fields null for an empty service
  public static Service service(@Nullable JsonObject fields, String node)
      throws JsonDecodeException {
    if (fields == null) {
      return Service.of(node, "", "", 0);
    }
    fields.onlyKnows(SERVICE_FIELDS);
    String name = fields.text("Service");
    String id = fields.text("ID");
    return new Service(
        node,
        id.isEmpty() ? name : id,
        name,
        fields.text("Kind"),
        fields.texts("Tags"),
        fields.text("Address"),
        addresses(fields),
        fields.textMap("Meta"),
        fields.int32("Port"),
        fields.text("SocketPath"),
        weights(fields),
        fields.flag("EnableTagOverride"),
        MeshDefinitionReader.read(new DefinitionBodyFields(fields)),
        0,
        fields.unsigned("ModifyIndex"));
  }

  private static @Nullable Map<String, Service.Address> addresses(JsonObject fields)
      throws JsonDecodeException {
    if (!fields.has("TaggedAddresses")) {
      return null;
    }
    Map<String, Service.Address> addresses = new LinkedHashMap<>();
    var entries = fields.objectMap("TaggedAddresses");
    for (Map.Entry<String, JsonObject> entry : entries.entrySet()) {
      JsonObject address = entry.getValue().onlyKnows(List.of("Address", "Port"));
      addresses.put(
          entry.getKey(), new Service.Address(address.text("Address"), address.int32("Port")));
    }
    return addresses;
  }

  private static Service.Weights weights(JsonObject fields) throws JsonDecodeException {
    JsonObject weights = fields.object("Weights");
    if (weights == null) {
      return Service.Weights.EQUAL;
    }
    weights.onlyKnows(List.of("Passing", "Warning"));
    return new Service.Weights(weights.int32("Passing"), weights.int32("Warning"));
  }

  /// @param fields null for an empty check
  /// @param node the node to use if the check has none
  public static Check check(@Nullable JsonObject fields, String node) throws JsonDecodeException {
    if (fields == null) {
      return Check.of(node, "", "", "");
    }
    fields.onlyKnows(CHECK_FIELDS);
    String given = fields.text("Node");
    String name = fields.text("Name");
    String id = fields.text("CheckID");
    return new Check(
        given.isEmpty() ? node : given,
        id.isEmpty() ? name : id,
        name,
        fields.text("Status"),
        fields.text("Notes"),
        fields.text("Output"),
        fields.text("ServiceID"),
        fields.text("ServiceName"),
        fields.texts("ServiceTags"),
        fields.text("Type"),
        fields.text("Interval"),
        fields.text("Timeout"),
        fields.int32("ExposedPort"),
        definition(fields.object("Definition")),
        0,
        fields.unsigned("ModifyIndex"));
  }

  private static Check.Definition definition(@Nullable JsonObject fields)
      throws JsonDecodeException {
    if (fields == null) {
      return Check.Definition.NONE;
    }
    fields.onlyKnows(DEFINITION_FIELDS);
    Map<String, List<String>> header = null;
    JsonObject headers = fields.object("Header");
    if (headers != null) {
      header = new LinkedHashMap<>();
      for (String name : headers.names()) {
        List<String> values = headers.texts(name);
        header.put(name, values == null ? List.of() : values);
      }
    }
    return new Check.Definition(
        fields.text("HTTP"),
        fields.text("TLSServerName"),
        fields.flag("TLSSkipVerify"),
        header,
        fields.text("Method"),
        fields.text("Body"),
        fields.text("TCP"),
        nanos(fields, "Interval"),
        nanos(fields, "Timeout"),
        nanos(fields, "DeregisterCriticalServiceAfter"));
  }

  private static long nanos(JsonObject fields, String name) throws JsonDecodeException {
    Duration duration = fields.duration(name);
    return duration == null ? 0 : duration.toNanos();
  }
}
