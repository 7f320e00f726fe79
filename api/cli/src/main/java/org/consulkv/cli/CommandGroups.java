package org.consulkv.cli;

import java.util.List;
import org.consulkv.cli.command.CommandGroup;
import org.consulkv.cli.command.CommandGroup.Entry;
import org.consulkv.cli.planned.PlannedCommands;
import org.jspecify.annotations.Nullable;

/// The help texts of the program and of commands that have subcommands.
final class CommandGroups {
  private CommandGroups() {}

  static String topHelp() {
    StringBuilder text =
        new StringBuilder("Usage: consul [--version] [--help] <command> [<args>]\n\n");
    text.append("Available commands are:\n");
    CommandGroup.append(text, topLevel().stream().map(CommandGroups::marked).toList());
    text.setLength(text.length() - 1);
    return text.toString();
  }

  /// Marks commands that are not available in this version.
  private static Entry marked(Entry entry) {
    String name = entry.name();
    boolean planned = PlannedCommands.find(name) != null;
    return planned ? entry(name, entry.synopsis() + " (not available)") : entry;
  }

  private static List<Entry> topLevel() {
    return List.of(
        entry("acl", "Manages tokens, policies, roles and auth methods"),
        entry("agent", "Runs an agent"),
        entry("catalog", "Lists nodes, services and datacenters"),
        entry("config", "Manages configuration entries"),
        entry("connect", "Manages the service mesh"),
        entry("debug", "Collects diagnostic data about an agent"),
        entry("event", "Sends a user event"),
        entry("exec", "Runs a command on other nodes"),
        entry("force-leave", "Forces a failed member into the state left"),
        entry("info", "Prints runtime information about an agent"),
        entry("intention", "Allows and denies connections between services"),
        entry("join", "Makes an agent join a cluster"),
        entry("keygen", "Generates a gossip encryption key"),
        entry("keyring", "Manages gossip encryption keys"),
        entry("kv", "Reads and writes the key-value store"),
        entry("leave", "Makes an agent leave the cluster and stop"),
        entry("lock", "Runs a command while holding a lock"),
        entry("login", "Exchanges other credentials for a token"),
        entry("logout", "Deletes the token of a login"),
        entry("maint", "Enables and disables maintenance mode"),
        entry("members", "Lists the members of the cluster"),
        entry("monitor", "Prints an agent's log messages continuously"),
        entry("operator", "Tools for operators of the servers"),
        entry("reload", "Reloads an agent's configuration"),
        entry("rtt", "Estimates the round-trip time between nodes"),
        entry("services", "Registers and deregisters services"),
        entry("snapshot", "Saves, restores and inspects the servers' state"),
        entry("tls", "Creates certificates for servers and clients"),
        entry("validate", "Validates configuration files"),
        entry("version", "Prints the version"),
        entry("watch", "Runs a program whenever data changes"));
  }

  /// Returns the help of a command with subcommands, or an empty string if there is none with this
  /// name.
  static String help(String name) {
    CommandGroup group = group(name);
    return group == null ? "" : group.help();
  }

  private static @Nullable CommandGroup group(String name) {
    return switch (name) {
      case "kv" ->
          group(
              name,
              """
              Reads and writes the key-value store.

                  $ consul kv put redis/config/connections 5
                  $ consul kv get redis/config/connections
                  $ consul kv delete redis/config/connections

              In addition to Consul's subcommands, "renew" restarts the TTL of a key,
              "history", "diff" and "rollback" show and restore former values, and "purge"
              removes them.\
              """,
              entry("delete", "Deletes a key or all keys under a prefix"),
              entry("export", "Prints all keys under a prefix as JSON"),
              entry("get", "Prints a value, or the keys under a prefix"),
              entry("import", "Writes keys from JSON"),
              entry("put", "Writes a value"));
      case "snapshot" ->
          new CommandGroup(
              SNAPSHOT,
              List.of(
                  entry("inspect", "Displays information about a Consul snapshot file"),
                  entry("restore", "Restores snapshot of Consul server state"),
                  entry("save", "Saves snapshot of Consul server state")));
      case "migrate" ->
          group(
              name,
              "Migrates from a running cluster of HashiCorp Consul.",
              entry("follow", "Copies its state and follows its changes"));
      case "catalog" ->
          group(
              name,
              "Lists the contents of the catalog.",
              entry("datacenters", "Lists the datacenters"),
              entry("nodes", "Lists the nodes"),
              entry("services", "Lists the services"));
      case "config" ->
          group(
              name,
              "Manages configuration entries.",
              entry("delete", "Deletes an entry"),
              entry("list", "Lists the entries of a kind"),
              entry("read", "Prints an entry"),
              entry("write", "Writes an entry"));
      case "services" ->
          group(
              name,
              "Registers services with an agent, from files or from flags.",
              entry("deregister", "Deregisters services"),
              entry("register", "Registers services"));
      case "operator", "operator raft", "operator autopilot" -> operator(name);
      case "tls" ->
          group(
              name,
              "Creates certificates for agents and their clients.",
              entry("ca", "Creates a certificate authority"),
              entry("cert", "Creates certificates"));
      case "tls ca" ->
          group(name, "Creates a certificate authority.", entry("create", "Creates one"));
      case "tls cert" -> group(name, "Creates certificates.", entry("create", "Creates one"));
      default -> name.startsWith("acl") ? acl(name) : ConnectGroups.find(name);
    };
  }

  private static @Nullable CommandGroup acl(String name) {
    return switch (name) {
      case "acl templated-policy" ->
          group(
              name,
              "Shows the built-in templated policies.",
              entry("list", "Lists their names"),
              entry("preview", "Prints the policy for given variables"),
              entry("read", "Prints one"));
      case "acl" ->
          group(
              name,
              "Manages access control.\n\n"
                  + "The subcommand \"templated-policy\" shows built-in policies.",
              entry("auth-method", "Manages auth methods"),
              entry("binding-rule", "Manages the permissions of logins"),
              entry("bootstrap", "Creates the first management token"),
              entry("policy", "Manages policies"),
              entry("role", "Manages roles"),
              entry("set-agent-token", "Sets a token of an agent"),
              entry("token", "Manages tokens"),
              entry("translate-rules", "Converts rules from the old syntax"));
      case "acl policy", "acl role", "acl auth-method", "acl binding-rule" ->
          group(
              name,
              "Manages ACL entries.",
              entry("create", "Creates one"),
              entry("delete", "Deletes one"),
              entry("list", "Lists all"),
              entry("read", "Prints one"),
              entry("update", "Changes one"));
      case "acl token" ->
          group(
              name,
              "Manages tokens.",
              entry("clone", "Creates a token with the same permissions"),
              entry("create", "Creates a token"),
              entry("delete", "Deletes a token"),
              entry("list", "Lists all tokens"),
              entry("read", "Prints a token"),
              entry("update", "Changes a token"));
      default -> null;
    };
  }

  private static CommandGroup operator(String name) {
    return switch (name) {
      case "operator raft" ->
          group(
              name,
              RAFT,
              entry("list-peers", "Lists the servers of the Raft group"),
              entry("remove-peer", "Removes a server from the Raft group"));
      case "operator autopilot" ->
          group(
              name,
              "Manages autopilot, which promotes and removes servers.",
              entry("get-config", "Prints the configuration"),
              entry("set-config", "Changes the configuration"),
              entry("state", "Prints the health of the servers"));
      default ->
          group(
              name,
              "Tools for operators of the servers.",
              entry("autopilot", "Manages autopilot"),
              entry("raft", "Manages the Raft group"));
    };
  }

  static CommandGroup group(String name, String what, Entry... entries) {
    return new CommandGroup(
        "Usage: consul "
            + name
            + " <subcommand> [options] [args]\n\n  "
            + what.replace("\n", "\n  ").replace("\n  \n", "\n\n"),
        List.of(entries));
  }

  static Entry entry(String name, String synopsis) {
    return new Entry(name, synopsis);
  }

  /// The list of subcommands matches the reference release; newer ones are described in the text.
  private static final String RAFT =
      """
      Manages the servers' Raft group.

      Further subcommands: "transfer-leader" transfers the leadership to another server,
      and "recover" repairs a cluster that has lost most of its servers.
      """;

  private static final String SNAPSHOT =
      """
      Usage: consul snapshot <subcommand> [options] [args]

        This command has subcommands for saving, restoring, and inspecting the state
        of the Consul servers for disaster recovery. These are atomic, point-in-time
        snapshots which include key/value entries, service catalog, prepared queries,
        sessions, and ACLs.

        If ACLs are enabled, a management token must be supplied in order to perform
        snapshot operations.

        Create a snapshot:

            $ consul snapshot save backup.snap

        Restore a snapshot:

            $ consul snapshot restore backup.snap

        Inspect a snapshot:

            $ consul snapshot inspect backup.snap

        Run a daemon process that locally saves a snapshot every hour (available only in
        Consul Enterprise) :

            $ consul snapshot agent

        For more examples, ask for subcommand help or view the documentation.
      """;
}
