package org.consulkv.server.migration;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Converts nodes, services, checks and coordinates.
final class CatalogRecords {
  private static final Set<ConfigValue> UNSET =
      Set.of(new Absent(), new Text(""), new Numeric(0), new Flag(false), new Items(List.of()));

  private CatalogRecords() {}

  static Node node(RecordFields in) {
    return new Node(
        in.text("ID"),
        in.requiredText("Node"),
        in.text("Address"),
        in.text("Datacenter"),
        in.mapOrNull("TaggedAddresses", RecordFields::text),
        in.mapOrNull("NodeMeta", RecordFields::text),
        in.createIndex(),
        in.modifyIndex());
  }

  /// The registration of a node without a service or check.
  static RecordBuilder write(Node node) {
    return RecordBuilder.indexed(node.createIndex(), node.modifyIndex())
        .with("ID", node.id())
        .with("Node", node.name())
        .with("Address", node.address())
        .with("Datacenter", node.datacenter())
        .with("TaggedAddresses", node.taggedAddresses())
        .with("NodeMeta", node.meta())
        .with("SkipNodeUpdate", false)
        .with("Token", "")
        .withEach(null, "Service", "Check", "Checks");
  }

  static Service service(String node, RecordFields in) {
    in.ignore("LocallyRegisteredAsSidecar");
    RecordFields weights = in.object("Weights");
    return new Service(
        node,
        in.requiredText("ID"),
        in.requiredText("Service"),
        in.text("Kind"),
        in.textsOrNull("Tags"),
        in.text("Address"),
        in.mapOrNull("TaggedAddresses", (all, name) -> address(all.object(name))),
        in.mapOrNull("Meta", RecordFields::text),
        in.int32("Port"),
        in.text("SocketPath"),
        in.has("Weights")
            ? new Service.Weights(weights.int32("Passing"), weights.int32("Warning"))
            : Service.Weights.EQUAL,
        in.flag("EnableTagOverride"),
        new MeshSettings(in.object("Connect").flag("Native"), proxy(in.object("Proxy"))),
        in.createIndex(),
        in.modifyIndex());
  }

  private static Service.Address address(RecordFields in) {
    return new Service.Address(in.text("Address"), in.int32("Port"));
  }

  static RecordBuilder write(Service service) {
    Map<String, Service.Address> tagged = service.taggedAddresses();
    var addresses = new RecordBuilder();
    if (tagged != null) {
      tagged.forEach((name, at) ->
          addresses.with(name, RecordBuilder.of("Address", at.address()).with("Port", at.port())));
    }
    return RecordBuilder.indexed(service.createIndex(), service.modifyIndex())
        .with("ID", service.id())
        .with("Service", service.name())
        .with("Kind", service.kind())
        .with("Tags", service.tags())
        .with("Address", service.address())
        .with("TaggedAddresses", tagged == null ? null : addresses)
        .with("Meta", service.meta())
        .with("Port", service.port())
        .with("SocketPath", service.socketPath())
        .with(
            "Weights",
            RecordBuilder.of("Passing", service.weights().passing())
                .with("Warning", service.weights().warning()))
        .with("EnableTagOverride", service.enableTagOverride())
        .with("LocallyRegisteredAsSidecar", false)
        .with(
            "Connect",
            RecordBuilder.of("Native", service.mesh().connectNative()).with("SidecarService", null))
        .with("Proxy", write(service.mesh().proxy()));
  }

  private static Proxy proxy(RecordFields in) {
    RecordFields transparent = in.object("TransparentProxy");
    return new Proxy(
        in.text("DestinationServiceName"),
        in.text("DestinationServiceID"),
        in.text("LocalServiceAddress"),
        in.int32("LocalServicePort"),
        in.text("LocalServiceSocketPath"),
        in.text("Mode"),
        transparent.int32("OutboundListenerPort"),
        transparent.flag("DialedDirectly"),
        in.object("MeshGateway").text("Mode"),
        Documents.toJson(in.document("Config")),
        Documents.toJson(withoutUnset(in.document("Expose"))),
        in.objects("Upstreams", CatalogRecords::upstream));
  }

  private static Fields withoutUnset(Fields given) {
    Map<String, ConfigValue> fields = new TreeMap<>(given.fields());
    fields.values().removeAll(UNSET);
    fields.replaceAll((name, value) ->
        value instanceof Items
            ? new Items(
                given.objects(name).stream()
                    .<ConfigValue>map(CatalogRecords::withoutUnset)
                    .toList())
            : value);
    return new Fields(fields);
  }

  private static RecordBuilder write(Proxy proxy) {
    Fields expose = Objects.requireNonNullElse(Documents.fromJson(proxy.expose()), Fields.NONE);
    return RecordBuilder.of("DestinationServiceName", proxy.destinationServiceName())
        .with("DestinationServiceID", proxy.destinationServiceId())
        .with("LocalServiceAddress", proxy.localServiceAddress())
        .with("LocalServicePort", proxy.localServicePort())
        .with("LocalServiceSocketPath", proxy.localServiceSocketPath())
        .with("Mode", proxy.mode())
        .with(
            "TransparentProxy",
            RecordBuilder.of("OutboundListenerPort", proxy.outboundListenerPort())
                .with("DialedDirectly", proxy.dialedDirectly()))
        .with("MeshGateway", RecordBuilder.of("Mode", proxy.meshGateway()))
        .with("Config", Documents.fromJson(proxy.config()))
        .with(
            "Expose",
            RecordBuilder.of("Checks", isTrue(expose, "Checks"))
                .withList("Paths", expose.objects("Paths"), CatalogRecords::exposedPath))
        .withList("Upstreams", proxy.upstreams(), CatalogRecords::write);
  }

  private static RecordBuilder exposedPath(Fields path) {
    return RecordBuilder.of("Path", path.text("Path"))
        .with("Protocol", path.text("Protocol"))
        .with("ListenerPort", (long) path.number("ListenerPort"))
        .with("LocalPathPort", (long) path.number("LocalPathPort"))
        .with("ParsedFromCheck", isTrue(path, "ParsedFromCheck"));
  }

  private static boolean isTrue(Fields fields, String name) {
    return fields.get(name) instanceof Flag(boolean set) && set;
  }

  private static Proxy.Upstream upstream(RecordFields in) {
    return new Proxy.Upstream(
        in.text("DestinationType"),
        in.text("DestinationName"),
        in.text("Datacenter"),
        in.text("LocalBindAddress"),
        in.int32("LocalBindPort"),
        in.text("LocalBindSocketPath"),
        in.text("LocalBindSocketMode"),
        in.object("MeshGateway").text("Mode"),
        Documents.toJson(in.document("Config")));
  }

  private static RecordBuilder write(Proxy.Upstream upstream) {
    return RecordBuilder.of("DestinationType", upstream.destinationType())
        .with("DestinationName", upstream.destinationName())
        .with("Datacenter", upstream.datacenter())
        .with("LocalBindAddress", upstream.localBindAddress())
        .with("LocalBindPort", upstream.localBindPort())
        .with("LocalBindSocketPath", upstream.localBindSocketPath())
        .with("LocalBindSocketMode", upstream.localBindSocketMode())
        .with("MeshGateway", RecordBuilder.of("Mode", upstream.meshGateway()))
        .with("Config", Documents.fromJson(upstream.config()));
  }

  static Check check(RecordFields in) {
    return new Check(
        in.requiredText("Node"),
        in.requiredText("CheckID"),
        in.text("Name"),
        in.text("Status"),
        in.text("Notes"),
        in.text("Output"),
        in.text("ServiceID"),
        in.text("ServiceName"),
        in.textsOrNull("ServiceTags"),
        in.text("Type"),
        in.text("Interval"),
        in.text("Timeout"),
        in.int32("ExposedPort"),
        definition(in.object("Definition")),
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(Check check) {
    return RecordBuilder.indexed(check.createIndex(), check.modifyIndex())
        .with("Node", check.node())
        .with("CheckID", check.id())
        .with("Name", check.name())
        .with("Status", check.status())
        .with("Notes", check.notes())
        .with("Output", check.output())
        .with("ServiceID", check.serviceId())
        .with("ServiceName", check.serviceName())
        .with("ServiceTags", check.serviceTags())
        .with("Type", check.type())
        .with("Interval", check.interval())
        .with("Timeout", check.timeout())
        .with("ExposedPort", check.exposedPort())
        .with("Definition", write(check.definition()));
  }

  private static Check.Definition definition(RecordFields in) {
    return new Check.Definition(
        in.text("HTTP"),
        in.text("TLSServerName"),
        in.flag("TLSSkipVerify"),
        in.mapOrNull("Header", RecordFields::texts),
        in.text("Method"),
        in.text("Body"),
        in.text("TCP"),
        in.number("Interval"),
        in.number("Timeout"),
        in.number("DeregisterCriticalServiceAfter"));
  }

  private static RecordBuilder write(Check.Definition definition) {
    return RecordBuilder.of("HTTP", definition.http())
        .with("TLSServerName", definition.tlsServerName())
        .with("TLSSkipVerify", definition.tlsSkipVerify())
        .with("Header", definition.header())
        .with("Method", definition.method())
        .with("Body", definition.body())
        .with("TCP", definition.tcp())
        .with("Interval", definition.intervalNanos())
        .with("Timeout", definition.timeoutNanos())
        .with("DeregisterCriticalServiceAfter", definition.deregisterAfterNanos())
        .withEach("", "AliasNode", "AliasService", "DockerContainerID", "GRPC", "H2PING", "Shell")
        .withEach(false, "DisableRedirects", "GRPCUseTLS")
        .withEach(0, "OutputMaxSize", "TTL")
        .with("ScriptArgs", null);
  }

  static NodeCoordinate coordinate(RecordFields in, long index) {
    RecordFields at = in.object("Coord");
    return new NodeCoordinate(
        in.requiredText("Node"),
        in.text("Segment"),
        new Coordinate(at.reals("Vec"), at.real("Error"), at.real("Adjustment"), at.real("Height")),
        index);
  }

  static RecordBuilder write(NodeCoordinate row) {
    Coordinate at = row.coordinate();
    return RecordBuilder.of("Node", row.node())
        .with("Segment", row.segment())
        .with(
            "Coord",
            RecordBuilder.of("Vec", at.vector())
                .with("Error", at.error())
                .with("Adjustment", at.adjustment())
                .with("Height", at.height()));
  }
}
