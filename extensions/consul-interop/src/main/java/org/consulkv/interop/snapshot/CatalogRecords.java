package org.consulkv.interop.snapshot;

import java.util.Optional;
import org.consulkv.interop.support.ConsulFeature;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.NodeCoordinate;

/// Converts nodes, services, checks and coordinates.
final class CatalogRecords {
  private static final JsonMapping<Node> NODE = CatalogJson.NODE.rename("Meta", "NodeMeta");

  private CatalogRecords() {}

  static Node node(RecordFields in) {
    return MappedRecords.read(NODE, in, "Node");
  }

  /// The registration of a node without a service or check.
  static RecordBuilder write(Node node) {
    return MappedRecords.write(NODE, node)
        .with("SkipNodeUpdate", false)
        .with("Token", "")
        .withEach(null, "Service", "Check", "Checks");
  }

  static Service service(String node, RecordFields in) {
    in.ignore("LocallyRegisteredAsSidecar");
    return MappedRecords.read(CatalogJson.SERVICE, in, "ID", "Service").toBuilder()
        .node(node)
        .build()
        .withDefaultPort();
  }

  /// Reports a proxy or gateway for the checks before a switch.
  ///
  /// @param registration the record that has the service, and the fields that it does not keep
  static void reportFeatures(Service service, RecordFields registration, ConversionReport report) {
    Optional<ConsulFeature> feature =
        ConsulFeature.ofService(service.kind(), service.mesh().proxy().mode());
    if (feature.isEmpty()) {
      return;
    }
    report.use(feature.get(), service.node(), service.id());
    // A view of its own, because reading a field marks it as supported.
    RecordFields proxy = RecordFields.of(registration.value("Service")).object("Proxy");
    if (proxy.objects("Upstreams", it -> it.text("DestinationPeer").isEmpty()).contains(false)) {
      report.use(ConsulFeature.PEERED_UPSTREAM, service.node(), service.id());
    }
  }

  static RecordBuilder write(Service service) {
    return MappedRecords.write(CatalogJson.SERVICE, service)
        .with("LocallyRegisteredAsSidecar", false)
        .with(
            "Connect",
            MappedRecords.write(CatalogJson.CONNECT, service).with("SidecarService", null));
  }

  static Check check(RecordFields in) {
    return MappedRecords.read(CatalogJson.CHECK, in, "Node", "CheckID");
  }

  static RecordBuilder write(Check check) {
    return MappedRecords.write(CatalogJson.CHECK, check);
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
