package org.consulkv.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.cli.agent.AgentCommand;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.ProgramVersion;
import org.jspecify.annotations.Nullable;

/// All commands by name. Only the requested command is created, which keeps the start fast.
final class CommandTable {
  /// The commands that are in no extension.
  private static final List<String> BUILT_IN =
      List.of(
          "acl bootstrap",
          "acl policy create",
          "acl policy delete",
          "acl policy list",
          "acl policy read",
          "acl policy update",
          "acl role create",
          "acl role delete",
          "acl role list",
          "acl role read",
          "acl role update",
          "acl set-agent-token",
          "acl templated-policy list",
          "acl templated-policy preview",
          "acl templated-policy read",
          "acl token clone",
          "acl token create",
          "acl token delete",
          "acl token list",
          "acl token read",
          "acl token update",
          "acl translate-rules",
          "activity",
          "agent",
          "alert setup",
          "alert test",
          "catalog datacenters",
          "catalog nodes",
          "catalog service",
          "catalog services",
          "completion bash",
          "completion install",
          "completion uninstall",
          "completion zsh",
          "connect envoy",
          "connect envoy pipe-bootstrap",
          "connect expose",
          "connect proxy",
          "connect redirect-traffic",
          "context add",
          "context list",
          "context remove",
          "context use",
          "debug",
          "demo",
          "demo kill",
          "demo restart",
          "demo serve",
          "doctor",
          "event",
          "exec",
          "force-leave",
          "health",
          "info",
          "join",
          "keygen",
          "keyring",
          "kv bind",
          "kv cp",
          "kv delete",
          "kv diff",
          "kv edit",
          "kv export",
          "kv get",
          "kv health",
          "kv heartbeat",
          "kv history",
          "kv import",
          "kv locks",
          "kv ls",
          "kv mv",
          "kv purge",
          "kv put",
          "kv renew",
          "kv rollback",
          "kv sync",
          "kv unbind",
          "kv watch",
          "leave",
          "lock",
          "maint",
          "members",
          "monitor",
          "operator autopilot get-config",
          "operator autopilot set-config",
          "operator autopilot state",
          "operator limit delete",
          "operator limit list",
          "operator limit set",
          "operator raft list-peers",
          "operator raft recover",
          "operator raft remove-peer",
          "operator raft transfer-leader",
          "operator top",
          "operator upgrade finalize",
          "operator upgrade status",
          "operator usage instances",
          "reload",
          "restart",
          "rtt",
          "secure init",
          "services deregister",
          "services register",
          "services run",
          "snapshot decode",
          "snapshot inspect",
          "snapshot restore",
          "snapshot save",
          "tls ca create",
          "tls cert create",
          "troubleshoot ports",
          "validate",
          "version",
          "watch");

  private final ProgramVersion version;
  private final AgentRuntime agent;
  private final List<CommandExtension> extensions;
  private final List<String> names = new ArrayList<>(BUILT_IN);

  CommandTable(ProgramVersion version, AgentRuntime agent, List<CommandExtension> extensions) {
    this.extensions = extensions;
    for (CommandExtension extension : extensions) {
      names.addAll(extension.names());
    }
    this.version = version;
    this.agent = agent;
  }

  /// The commands that exist. The help, completion and the reference are derived from this list,
  /// and a command that is not in it cannot be run.
  List<String> names() {
    return names;
  }

  /// The commands, and the groups that contain them.
  Set<String> namesAndGroups() {
    Set<String> all = new TreeSet<>(names);
    for (String name : names) {
      for (int end = name.indexOf(' '); end > 0; end = name.indexOf(' ', end + 1)) {
        all.add(name.substring(0, end));
      }
    }
    return all;
  }

  /// Returns the summary of a group of an extension, or null.
  @Nullable String groupSummary(String name) {
    return extensions.stream()
        .map(it -> it.groups().get(name))
        .filter(Objects::nonNull)
        .findAny()
        .orElse(null);
  }

  /// Returns a new command, or null if the name is that of a group or unknown.
  @Nullable Command find(String name) {
    if (name.equals("agent")) {
      return new AgentCommand(agent);
    }
    for (CommandExtension extension : extensions) {
      if (extension.names().contains(name)) {
        return extension.create(name, agent);
      }
    }
    return BUILT_IN.contains(name) ? new CommandFactory(version, agent).create(name) : null;
  }

  /// Returns the last words of the commands and groups directly below a name, sorted.
  ///
  /// @param name empty for the program itself
  List<String> subcommands(String name) {
    String prefix = name.isEmpty() ? "" : name + " ";
    Set<String> words = new TreeSet<>();
    for (String command : names) {
      if (command.startsWith(prefix)) {
        int end = command.indexOf(' ', prefix.length());
        words.add(command.substring(prefix.length(), end < 0 ? command.length() : end));
      }
    }
    return List.copyOf(words);
  }

  /// Returns how many of the leading arguments are the name of a command or group; 0 for none.
  int nameLength(List<String> args) {
    int length = 0;
    while (length < args.size() && exists(args.subList(0, length + 1))) {
      length++;
    }
    return length;
  }

  private boolean exists(List<String> words) {
    String name = String.join(" ", words);
    String prefix = name + " ";
    for (String command : names) {
      if (command.equals(name) || command.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }
}
