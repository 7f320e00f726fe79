package org.consulkv.runtime.self;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.base.text.GoDuration;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.config.cluster.AddressConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.environment.Version;
import org.consulkv.net.AddressFormat;

/// The configuration in effect, as `DebugConfig` of `/v1/agent/self` shows it, without secrets.
/// Keys that appear as they are set declare `debug:` in `keys.txt`; this class adds derived values.
final class DebugConfig {
  private static final String HIDDEN = "hidden";

  private DebugConfig() {}

  static Map<String, Object> of(LoadedConfig loaded, String nodeId) {
    AgentConfig config = loaded.config();
    SortedMap<String, Object> map = new TreeMap<>(loaded.debugValues());
    node(map, config, nodeId);
    addresses(map, config);
    operation(map, config);
    map.put("Telemetry", telemetry(config.telemetry()));
    return map;
  }

  private static void node(SortedMap<String, Object> map, AgentConfig config, String nodeId) {
    map.put("Bootstrap", config.role().bootstrap());
    map.put("BootstrapExpect", config.role().bootstrapExpect());
    map.put("ConnectEnabled", config.connect().enabled());
    map.put("DNSDomain", config.node().domain());
    map.put("DataDir", config.process().dataDir().map(Object::toString).orElse(""));
    map.put("Datacenter", config.node().datacenter());
    map.put("DevMode", config.role().dev());
    map.put("EncryptKey", HIDDEN);
    map.put("NodeID", nodeId);
    map.put("NodeName", config.node().name());
    map.put("PidFile", config.process().pidFile().map(Object::toString).orElse(""));
    map.put("PrimaryDatacenter", config.node().primaryDatacenter());
    map.put("Revision", "");
    map.put("Version", Version.NUMBER);
    map.put("VersionPrerelease", "");
  }

  private static void addresses(SortedMap<String, Object> map, AgentConfig config) {
    AddressConfig addresses = config.addresses();
    map.put("AdvertiseAddrLAN", addresses.advertise());
    map.put("AdvertiseAddrWAN", addresses.advertiseWan());
    map.put("BindAddr", addresses.bind());
    map.put("ClientAddrs", addresses.client());
    map.put("DNSAddrs", listeners(addresses.dns()));
    // No gRPC port is opened, whatever the configuration says. Nomad reads these.
    map.put("GRPCPort", -1);
    map.put("GRPCTLSPort", -1);
    map.put("HTTPAddrs", listeners(addresses.http()));
    map.put("HTTPSAddrs", listeners(addresses.https()));
    map.put("SerfAdvertiseAddrLAN", tcp(addresses.advertise(), config.ports().serfLan()));
    map.put("SerfAdvertiseAddrWAN", tcp(addresses.advertiseWan(), config.ports().serfWan()));
    map.put("SerfBindAddrLAN", "tcp://" + addresses.serfLan() + ":" + config.ports().serfLan());
    map.put("SerfBindAddrWAN", "tcp://" + addresses.serfWan() + ":" + config.ports().serfWan());
  }

  private static String tcp(String host, int port) {
    return "tcp://" + AddressFormat.hostPort(host, port);
  }

  private static List<String> listeners(List<ListenAddress> addresses) {
    return addresses.stream()
        .map(address ->
            address instanceof ListenAddress.Tcp ? "tcp://" + address : address.toString())
        .toList();
  }

  private static void operation(SortedMap<String, Object> map, AgentConfig config) {
    dns(map, config.dns());
    map.put("EnableUI", config.ui().enabled());
    map.put("LogLevel", config.log().level().name());
    map.put("MaxQueryTime", GoDuration.format(config.queries().maxTime()));
    map.put("RaftSnapshotInterval", GoDuration.format(config.raft().snapshotInterval()));
    map.put("RaftSnapshotThreshold", config.raft().snapshotThreshold());
    map.put("RaftTrailingLogs", config.raft().trailingLogs());
    map.put("SyslogFacility", config.log().syslogFacility());
  }

  /// Monitors such as Netdata decide by these values whether to scrape, and under which names.
  private static Map<String, Object> telemetry(TelemetryConfig config) {
    Map<String, Object> map = new TreeMap<>();
    map.put("DisableHostname", config.disableHostname());
    map.put("EnableHostMetrics", config.hostMetrics());
    map.put("FilterDefault", config.filterDefault());
    map.put("MetricsPrefix", config.metricsPrefix());
    String retention = GoDuration.format(config.prometheusRetention());
    map.put(
        "PrometheusOpts",
        new TreeMap<>(Map.of("Expiration", retention, "Name", config.metricsPrefix())));
    return map;
  }

  private static void dns(SortedMap<String, Object> map, DnsConfig config) {
    map.put("DNSAllowStale", config.allowStale());
    map.put("DNSAltDomain", config.altDomain().orElse(""));
    map.put("DNSRecursors", config.recursors());
    map.put(
        "DNSSOA",
        Map.of(
            "Expire", config.soa().expire(),
            "Minttl", config.soa().minTtl(),
            "Refresh", config.soa().refresh(),
            "Retry", config.soa().retry()));
    map.put("DNSServiceTTL", ttls(config.serviceTtls()));
  }

  private static Map<String, String> ttls(Map<String, Duration> durations) {
    Map<String, String> ttls = new TreeMap<>();
    durations.forEach((service, ttl) -> ttls.put(service, GoDuration.format(ttl)));
    return ttls;
  }
}
