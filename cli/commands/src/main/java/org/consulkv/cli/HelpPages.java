package org.consulkv.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consulkv.cli.command.ClientFlags;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.HelpText;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.ExitCode;

/// The help of the program, of each group of commands, and of each command. A page is selected by
/// the words after `consul`; the empty name is the program.
record HelpPages(CommandTable commands) {

  String text(String name) {
    String text = HelpText.of(description(name), subcommands(name), flags(name));
    if (!name.isEmpty()) {
      return text;
    }
    return String.join(
        "\n\n",
        text,
        "Options:\n" + HelpText.table(programOptions()),
        "Environment, besides the variables of options:\n"
            + HelpText.table(ClientFlags.otherVariables()),
        "Exit status:\n" + HelpText.table(exitStatuses()));
  }

  CommandHelp description(String name) {
    if (name.isEmpty()) {
      return program();
    }
    Command command = commands.find(name);
    if (command != null) {
      return command.describe();
    }
    List<String> examples = new ArrayList<>();
    for (String word : commands.subcommands(name)) {
      examples.add(description(name + " " + word).examples().getFirst());
    }
    return new CommandHelp(
        "consul " + name + " COMMAND [options] [ARGUMENT...]",
        groupSummary(name),
        "Add -help to a command to see its options.",
        examples);
  }

  /// Returns the summaries of the subcommands by their last word.
  Map<String, String> subcommands(String name) {
    Map<String, String> summaries = new LinkedHashMap<>();
    for (String word : commands.subcommands(name)) {
      String full = (name + " " + word).strip();
      Command command = commands.find(full);
      summaries.put(word, command == null ? groupSummary(full) : command.describe().summary());
    }
    return summaries;
  }

  FlagSet flags(String name) {
    Command command = commands.find(name);
    return command == null ? new FlagSet() : command.flags();
  }

  /// Describes the options that [Cli] accepts without a command.
  static Map<String, String> programOptions() {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("-help", "Prints the help, also after a command; short: -h");
    options.put("-version", "Runs \"consul version\"; -v adds its option -short");
    options.put("-autocomplete-install", "Runs \"consul completion install\"");
    options.put("-autocomplete-uninstall", "Runs \"consul completion uninstall\"");
    return options;
  }

  static Map<String, String> exitStatuses() {
    Map<String, String> statuses = new LinkedHashMap<>();
    statuses.put(Integer.toString(ExitCode.OK), "Success");
    statuses.put(
        Integer.toString(ExitCode.FAILED),
        "Invalid arguments, no connection, or an error from the agent");
    statuses.put(
        Integer.toString(ExitCode.NO_MATCH),
        "A result that the command's help explains, such as an empty list");
    statuses.put(Integer.toString(ExitCode.CRITICAL), "A health check is critical");
    statuses.put(Integer.toString(ExitCode.UNKNOWN_COMMAND), "The first argument is not a command");
    return statuses;
  }

  private static CommandHelp program() {
    return new CommandHelp(
        "consul COMMAND [options] [ARGUMENT...]",
        "Runs and operates a cluster for key-value data and service discovery",
        """
        Options come before arguments, and have one dash or two. A value follows an
        equals sign, as in -ttl=30s, or a space. A BOOL is true or false, and needs the
        equals sign. A DURATION has units, as in 500ms, 30s or 1h30m. An option
        overrides its environment variable. "consul help COMMAND" explains a command.
        """,
        "consul demo",
        "consul agent -dev",
        "consul kv put app/color blue",
        "consul kv get -help");
  }

  private String groupSummary(String name) {
    return switch (name) {
      case "acl" -> "Manages ACL tokens, policies, roles and auth methods";

      case "acl policy" -> "Manages policies, which are named lists of rules";
      case "acl role" -> "Manages roles, which bundle policies and identities";
      case "acl templated-policy" -> "Shows the built-in templates for common policies";
      case "acl token" -> "Manages tokens, which authorize requests";
      case "alert" -> "Sets up and tests alerts that survive a server";
      case "catalog" -> "Lists datacenters, nodes and services";
      case "completion" -> "Sets up tab completion for bash and zsh";

      case "connect" -> "Manages service certificates; proxies are not available";

      case "context" -> "Names clusters, each with its address and credentials";
      case "kv" -> "Reads and writes keys, their TTLs, health checks and history";

      case "operator" -> "Manages Raft, autopilot, upgrades and rate limits";
      case "operator autopilot" -> "Controls the automatic promotion and removal of servers";
      case "operator limit" -> "Manages per-token rate limits";
      case "operator raft" -> "Manages Raft peers and leadership";
      case "operator upgrade" -> "Shows and finalizes an upgrade of the servers";
      case "operator usage" -> "Shows the size of the catalog";
      case "secure" -> "Prepares a cluster with ACLs and encryption";
      case "services" -> "Registers and deregisters services";
      case "snapshot" -> "Backs up and restores the cluster state";
      case "tls" -> "Creates TLS certificates for agents";
      case "tls ca" -> "Creates the CA that signs agent certificates";
      case "tls cert" -> "Creates certificates signed by that CA";
      case "troubleshoot" -> "Diagnoses why an agent is unreachable";
      default -> Objects.requireNonNull(commands.groupSummary(name), name);
    };
  }
}
