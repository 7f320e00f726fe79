package org.consulkv.runtime.self;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.consulkv.base.release.Release;
import org.consulkv.base.text.GoDuration;
import org.consulkv.checks.definition.Probe;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.environment.Version;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.net.Ascii;
import org.consulkv.ports.LogStatus;
import org.consulkv.registry.local.LocalCheck;
import org.consulkv.registry.local.LocalState;
import org.consulkv.server.Server;
import org.consulkv.state.coordinate.Coordinate;

/// Builds the answer of `/v1/agent/self`.
public final class AgentSelfBuilder {
  private final LoadedConfig loaded;
  private final AgentConfig config;
  private final String nodeId;
  private final ClusterMembership cluster;
  private final Optional<Server> server;
  private final LocalState local;

  /// @param server empty for a client agent
  public AgentSelfBuilder(
      LoadedConfig loaded,
      String nodeId,
      ClusterMembership cluster,
      Optional<Server> server,
      LocalState local) {
    this.loaded = loaded;
    this.config = loaded.config();
    this.nodeId = nodeId;
    this.cluster = cluster;
    this.server = server;
    this.local = local;
  }

  public AgentSelf build() {
    return new AgentSelf(
        identity(),
        DebugConfig.of(loaded, nodeId),
        coordinate(),
        cluster.self(),
        stats(),
        NodeRegistration.nodeMeta(config));
  }

  private Map<String, Object> identity() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("Datacenter", config.node().datacenter());
    map.put("PrimaryDatacenter", config.node().primaryDatacenter());
    map.put("NodeName", config.node().name());
    map.put("NodeID", nodeId);
    map.put("Revision", "");
    map.put("Server", config.role().server());
    map.put("Version", Version.NUMBER);
    map.put("Product", Release.PRODUCT);
    map.put("Release", Release.current().number());
    map.put("Commit", Release.current().commit());
    return map;
  }

  private Map<String, Object> coordinate() {
    Coordinate coordinate = cluster.coordinate();
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("Vec", coordinate.vector().stream().map(AgentSelfBuilder::jsonNumber).toList());
    map.put("Error", jsonNumber(coordinate.error()));
    map.put("Adjustment", jsonNumber(coordinate.adjustment()));
    map.put("Height", jsonNumber(coordinate.height()));
    return map;
  }

  private static Number jsonNumber(double number) {
    return number == 0 ? 0 : number;
  }

  private SortedMap<String, SortedMap<String, String>> stats() {
    SortedMap<String, SortedMap<String, String>> stats = new TreeMap<>();
    stats.put("agent", agent());
    String commit = Release.current().commit();
    stats.put("build", section("prerelease", "", "revision", commit, "version", Version.NUMBER));
    stats.put("runtime", runtime());
    stats.put("serf_lan", cluster.stats(false));
    server.ifPresentOrElse(
        running -> server(running.status(), stats), () -> stats.put("consul", client()));
    return stats;
  }

  private void server(LogStatus log, SortedMap<String, SortedMap<String, String>> stats) {
    stats.put(
        "consul",
        section(
            "acl", acl(),
            "bootstrap", config.role().bootstrap(),
            "known_datacenters", cluster.servers().datacenters().size(),
            "leader", log.leads(),
            "leader_addr", leaderAddress(log),
            "server", true));
    stats.put("raft", raft(log));
    stats.put("serf_wan", cluster.stats(true));
  }

  private SortedMap<String, String> client() {
    int servers = cluster.servers().servers().size();
    return section("acl", acl(), "known_servers", servers, "server", false);
  }

  private String acl() {
    return config.acl().enabled() ? "enabled" : "disabled";
  }

  private static boolean isTtl(LocalCheck check) {
    return check.definition() != null && check.definition().type() == Probe.Type.TTL;
  }

  private SortedMap<String, String> agent() {
    List<LocalCheck> checks = local.checks();
    long ttls = checks.stream().filter(AgentSelfBuilder::isTtl).count();
    return section(
        "check_monitors",
        checks.size() - ttls,
        "check_ttls",
        ttls,
        "checks",
        checks.size(),
        "services",
        local.services().size());
  }

  private static String leaderAddress(LogStatus log) {
    return log.leader()
        .flatMap(
            leader -> log.peers().stream().filter(peer -> peer.id().equals(leader)).findFirst())
        .map(LogStatus.Peer::address)
        .orElse("");
  }

  private SortedMap<String, String> raft(LogStatus log) {
    String state = log.role().name().charAt(0) + Ascii.lower(log.role().name().substring(1));
    String peers =
        log.peers().stream()
            .map(peer ->
                String.format(
                    Locale.ROOT,
                    "{Suffrage:%s ID:%s Address:%s}",
                    peer.voter() ? "Voter" : "Nonvoter",
                    peer.id(),
                    peer.address()))
            .collect(Collectors.joining(" ", "[", "]"));
    long others = log.peers().stream().filter(peer -> peer.voter()).count() - 1;
    SortedMap<String, String> raft =
        section(
            "applied_index", log.appliedIndex(),
            "commit_index", log.commitIndex(),
            "fsm_pending", log.pendingApply(),
            "last_contact", log.leads() ? "0" : GoDuration.format(log.lastContact()),
            "last_log_index", log.lastLogIndex(),
            "last_log_term", log.lastLogTerm(),
            "last_snapshot_index", log.snapshotIndex(),
            "last_snapshot_term", log.snapshotTerm(),
            "latest_configuration", peers,
            "latest_configuration_index", 0,
            "num_peers", Math.max(others, 0));
    raft.putAll(
        section(
            "protocol_version", config.raft().protocol(),
            "protocol_version_max", 3,
            "protocol_version_min", 0,
            "snapshot_version_max", 1,
            "snapshot_version_min", 0,
            "state", state,
            "term", log.term()));
    return raft;
  }

  private static SortedMap<String, String> runtime() {
    int processors = Runtime.getRuntime().availableProcessors();
    return section(
        "arch",
        System.getProperty("os.arch", ""),
        "cpu_count",
        processors,
        "goroutines",
        Thread.activeCount(),
        "max_procs",
        processors,
        "os",
        Ascii.lower(System.getProperty("os.name", "")),
        "version",
        "java" + System.getProperty("java.version", ""));
  }

  /// Creates a section from alternating names and values.
  private static SortedMap<String, String> section(Object... namesAndValues) {
    SortedMap<String, String> section = new TreeMap<>();
    List<Object> all = List.of(namesAndValues);
    for (int i = 0; i < all.size(); i += 2) {
      section.put(all.get(i).toString(), all.get(i + 1).toString());
    }
    return section;
  }
}
