package org.consulkv.faults.node;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Settings with which a node is started.
///
/// @param log receives the output of all starts
/// @param options configuration in HCL, by key; blocks have their value in braces
/// @param distribution the release to run
/// @param javaOptions for the Java virtual machine, as `-Xmx256m`
public record NodeSettings(
    String name,
    Host host,
    Ports ports,
    Path dataDir,
    Path log,
    Map<String, String> options,
    Distribution distribution,
    String javaOptions) {
  /// Whether all nodes are secured, unless a test decides otherwise.
  private static final boolean SECURE = Boolean.getBoolean("faults.secure");

  public NodeSettings {
    options = Map.copyOf(options);
  }

  /// A single server on the loopback address, with all files in one directory.
  public static NodeSettings alone(Path folder) {
    return new NodeSettings(
            "n1",
            Host.LOOPBACK,
            Ports.free(),
            folder.resolve("data"),
            folder.resolve("n1.log"),
            Map.of(),
            Distribution.current(),
            "")
        .with("bootstrap_expect", "1")
        .with("performance", "{ raft_multiplier = 1 }")
        .with("limits", "{ http_max_conns_per_client = 5000 }")
        .secured(SECURE);
  }

  /// A server of a cluster that is bootstrapped by `servers` servers.
  ///
  /// @param join the addresses of all of them
  public static NodeSettings member(
      String name, Host host, Path folder, int servers, List<String> join) {
    return new NodeSettings(
            name,
            host,
            Ports.DEFAULT,
            folder.resolve(name),
            folder.resolve(name + ".log"),
            Map.of(),
            Distribution.current(),
            "")
        .with("bootstrap_expect", Integer.toString(servers))
        .with("retry_interval", "\"1s\"")
        .with("performance", "{ raft_multiplier = 1 }")
        .with("limits", "{ http_max_conns_per_client = 5000 }")
        .at(host, join)
        .secured(SECURE);
  }

  /// A client agent of a cluster.
  ///
  /// @param join the addresses of the servers
  public static NodeSettings client(String name, Host host, Path folder, List<String> join) {
    NodeSettings member = member(name, host, folder, 0, join);
    var options = new TreeMap<>(member.options());
    options.remove("bootstrap_expect");
    options.put("server", "false");
    return new NodeSettings(
            name,
            host,
            member.ports(),
            member.dataDir(),
            member.log(),
            options,
            member.distribution(),
            "")
        .secured(SECURE);
  }

  /// The same with other addresses of the node and of the members to join.
  public NodeSettings at(Host other, List<String> join) {
    String addresses =
        join.stream().map(address -> '"' + address + '"').collect(Collectors.joining(", "));
    return new NodeSettings(name, other, ports, dataDir, log, options, distribution, javaOptions)
        .with("retry_join", "[" + addresses + "]");
  }

  public NodeSettings with(String key, String value) {
    var changed = new TreeMap<>(options);
    changed.put(key, value);
    return new NodeSettings(name, host, ports, dataDir, log, changed, distribution, javaOptions);
  }

  public NodeSettings without(String key) {
    var changed = new TreeMap<>(options);
    changed.remove(key);
    return new NodeSettings(name, host, ports, dataDir, log, changed, distribution, javaOptions);
  }

  /// The same with or without access control, TLS between agents and gossip encryption.
  public NodeSettings secured(boolean secure) {
    if (!secure && !isSecured()) {
      return this;
    }
    Map<String, String> security = Credentials.options(!"false".equals(options.get("server")));
    var changed = new TreeMap<>(options);
    if (secure) {
      changed.putAll(security);
    } else {
      changed.keySet().removeAll(security.keySet());
    }
    return new NodeSettings(name, host, ports, dataDir, log, changed, distribution, javaOptions);
  }

  /// The same with access control, also if it has neither TLS nor gossip encryption.
  public NodeSettings withAccessControl() {
    return with("acl", Objects.requireNonNull(Credentials.options(false).get("acl")));
  }

  public boolean isSecured() {
    return options.containsKey("auto_encrypt");
  }

  /// The token that clients of this node send; empty for none.
  public String token() {
    return options.getOrDefault("acl", "").contains(Credentials.TOKEN) ? Credentials.TOKEN : "";
  }

  public NodeSettings in(Path dataDirectory) {
    return new NodeSettings(
        name, host, ports, dataDirectory, log, options, distribution, javaOptions);
  }

  public NodeSettings on(Ports others) {
    return new NodeSettings(name, host, others, dataDir, log, options, distribution, javaOptions);
  }

  public NodeSettings withJavaOptions(String changed) {
    return new NodeSettings(name, host, ports, dataDir, log, options, distribution, changed);
  }

  /// The same with another release.
  public NodeSettings running(Distribution other) {
    return new NodeSettings(name, host, ports, dataDir, log, options, other, javaOptions);
  }

  /// The same server, which also serves client agents of HashiCorp Consul.
  public NodeSettings servingConsulAgents() {
    return with("consul_clients", "{ enabled = true standby = false }");
  }

  /// The same client agent, run by HashiCorp Consul.
  public NodeSettings runningConsul() {
    var changed = new TreeMap<>(options);
    changed.put("disable_update_check", "true");
    if (isSecured()) {
      changed.remove("tls");
      changed.putAll(Credentials.optionsOfConsulAgent());
    }
    return new NodeSettings(name, host, ports, dataDir, log, changed, Distribution.consul(), "");
  }

  /// Arguments of the program.
  List<String> arguments() {
    var arguments =
        new ArrayList<>(
            List.of(
                "agent",
                "-node=" + name,
                "-bind=" + host.address(),
                "-client=" + host.address(),
                "-data-dir=" + dataDir,
                "-http-port=" + ports.http(),
                "-server-port=" + ports.server(),
                "-serf-lan-port=" + ports.serfLan(),
                "-serf-wan-port=" + ports.serfWan(),
                "-dns-port=" + ports.dns(),
                "-grpc-port=-1"));
    if (!"false".equals(options.get("server"))) {
      arguments.add("-server");
    }
    new TreeMap<>(options)
        .forEach((key, value) ->
            Stream.of("-hcl", key + (value.startsWith("{") ? " " : " = ") + value)
                .forEach(arguments::add));
    return arguments;
  }
}
