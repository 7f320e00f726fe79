package org.consulkv.cli.excluded;

import static org.consulkv.cli.command.RequestScope.DATACENTER;

import java.util.Map;
import org.consulkv.cli.command.Command;
import org.jspecify.annotations.Nullable;

/// All commands that the help lists as not available, by name.
public final class ExcludedCommands {
  /// Commands that the help does not list, each with its feature. A name includes its subcommands.
  private static final Map<String, String> UNLISTED =
      Map.ofEntries(
          Map.entry("connect mcp-gateway", "Envoy"),
          Map.entry("license", "licenses"),
          Map.entry("namespace", "namespaces"),
          Map.entry("operator area", "network areas"),
          Map.entry("operator audit", "the hashes of Consul Enterprise's audit log"),
          Map.entry("operator feature", "the previews of the service mesh"),
          Map.entry("operator utilization", "licenses"),
          Map.entry("partition", "admin partitions"),
          Map.entry("peering", "cluster peering"),
          Map.entry("resource", "the resources of Consul's catalog v2"),
          Map.entry("services export", "cluster peering"),
          Map.entry("services exported-services", "cluster peering"),
          Map.entry("services imported-services", "cluster peering"),
          Map.entry("snapshot agent", "the snapshot agent, because its servers have a schedule"),
          Map.entry("troubleshoot proxy", "Envoy"),
          Map.entry("troubleshoot upstreams", "Envoy"));

  private ExcludedCommands() {}

  /// The error for an excluded command that the help does not list; null for any other name.
  public static @Nullable String refusal(String name) {
    String feature = UNLISTED.get(name);
    return feature == null
        ? null
        : "Error: \"consul " + name + "\" is not available: consul-kv excludes " + feature;
  }

  public static @Nullable Command find(String name) {
    return name.equals("exec") ? exec() : ProxyCommands.find(name);
  }

  private static ExcludedCommand exec() {
    return new ExcludedCommand(
            "exec",
            "[options] PROGRAM [ARGUMENT...]",
            "Runs a program on many nodes",
            "-service=web uptime",
            DATACENTER)
        .flag("node=REGEXP", "Only on nodes whose name matches")
        .flag("prefix=PREFIX", "Keys under which the job and its output are exchanged")
        .flag("service=REGEXP", "Only on nodes that have a matching service")
        .flag("shell", "Runs PROGRAM through a shell")
        .flag("tag=REGEXP", "With -service, only if that service has a matching tag")
        .flag("verbose", "Reports each step")
        .flag("wait=DURATION", "Time to wait for further results")
        .flag("wait-repl=DURATION", "Time for the job to reach all servers");
  }
}
