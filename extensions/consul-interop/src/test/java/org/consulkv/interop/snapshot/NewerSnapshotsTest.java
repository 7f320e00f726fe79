package org.consulkv.interop.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.support.ConsulFeature;
import org.consulkv.interop.support.ConsulFeature.Use;
import org.junit.jupiter.api.Test;

/// Previews records with the fields of Consul 1.11 to 1.21. They are imitated, not recorded.
class NewerSnapshotsTest {
  private final ByteArrayOutputStream records = new ByteArrayOutputStream();

  private void add(int type, Object record) {
    records.write(type);
    records.writeBytes(RecordBuilder.encode(record).toArray());
  }

  private void entry(String kind, String name, RecordBuilder fields) {
    fields.with("Kind", kind).with("Name", name).with("Hash", new RecordBuilder.Unsigned(-7));
    Object entry = kind.equals("proxy-defaults") ? RecordBuilder.encode(fields) : fields;
    add(
        RecordType.CONFIG_ENTRY.number,
        RecordBuilder.encode(kind).concat(RecordBuilder.encode(RecordBuilder.of("Entry", entry))));
  }

  private void service(String id, String kind, RecordBuilder proxy) {
    add(
        RecordType.REGISTER.number,
        RecordBuilder.of("Node", "n")
            .withEach("", "PeerName", "Partition")
            .with(
                "Service",
                RecordBuilder.of("ID", id)
                    .with("Service", id)
                    .with("Kind", kind)
                    .with("Proxy", proxy)
                    .with("PeerName", "")
                    .with(
                        "TaggedAddresses",
                        Map.of("consul-virtual", Map.of("Address", "240.0.0.1", "Port", 1)))));
  }

  private ConversionReport preview() throws IOException {
    Bytes header = RecordBuilder.encode(RecordBuilder.of("LastIndex", 9));
    return ConsulImport.preview(
        new ByteArrayInputStream(header.concat(Bytes.owning(records.toByteArray())).toArray()));
  }

  @Test
  void aPlainClusterLosesNoProtection() throws IOException {
    add(RecordType.METADATA.number, RecordBuilder.of("Key", "virtual-ips").with("Value", "true"));
    for (int type = 32; type < 48; type++) {
      add(type, type % 2 == 0 ? RecordBuilder.of("IP", Bytes.utf8("1234")) : Bytes.utf8("opaque"));
    }
    service("web-proxy", "connect-proxy", RecordBuilder.of("MutualTLSMode", ""));
    entry(
        "proxy-defaults",
        "global",
        RecordBuilder.of("Config", Map.of("protocol", "http"))
            .with("Protocol", "http")
            .with("AccessLogs", Map.of("Enabled", false, "Type", ""))
            .withEach(null, "FailoverPolicy", "PrioritizeByLocality", "EnvoyExtensions"));
    entry("service-defaults", "web", RecordBuilder.of("Protocol", "http").with("RateLimits", null));
    entry(
        "service-resolver",
        "old",
        RecordBuilder.of("Redirect", Map.of("Service", "web", "Partition", "default", "Peer", "")));
    entry(
        "service-intentions",
        "web",
        RecordBuilder.of("JWT", null)
            .with(
                "Sources",
                List.of(Map.of("Name", "a", "Action", "allow", "Peer", "", "SamenessGroup", ""))));

    ConversionReport report = preview();

    assertThat(report.lostProtections()).isEmpty();
    assertThat(report.included())
        .containsEntry("configuration entries", 4L)
        .containsEntry("services", 1L);
    assertThat(report.features()).containsExactly(new Use(ConsulFeature.PROXY, "n", "web-proxy"));
  }

  @Test
  void namesTheObjectsOfFeaturesThatMayStopWorking() throws IOException {
    service("plain", "", new RecordBuilder());
    service("mesh", "mesh-gateway", new RecordBuilder());
    service("api", "api-gateway", new RecordBuilder());
    service(
        "sidecar",
        "connect-proxy",
        RecordBuilder.of("Mode", "transparent")
            .with("Upstreams", List.of(Map.of("DestinationName", "db", "DestinationPeer", "eu"))));
    add(RecordType.REGISTER.number, RecordBuilder.of("Node", "far").with("PeerName", "eu"));
    for (String kind : List.of("exported-services", "jwt-provider", "sameness-group")) {
      entry(kind, "x", new RecordBuilder());
    }

    entry(
        "service-defaults",
        "far",
        RecordBuilder.of("Destination", Map.of("Addresses", List.of("a.example"), "Port", 443)));

    assertThat(preview().features())
        .containsExactly(
            new Use(ConsulFeature.MESH_GATEWAY, "n", "mesh"),
            new Use(ConsulFeature.API_GATEWAY, "n", "api"),
            new Use(ConsulFeature.TRANSPARENT_PROXY, "n", "sidecar"),
            new Use(ConsulFeature.PEERED_UPSTREAM, "n", "sidecar"),
            new Use(ConsulFeature.OTHER_SCOPE, "", "PeerName eu"),
            new Use(ConsulFeature.EXPORTED_SERVICES, "", "exported-services/x"),
            new Use(ConsulFeature.JWT_PROVIDER, "", "jwt-provider/x"),
            new Use(ConsulFeature.SAMENESS_GROUP, "", "sameness-group/x"),
            new Use(ConsulFeature.DESTINATION, "", "service-defaults/far"));
  }
}
