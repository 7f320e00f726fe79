package org.consulkv.cli.agent;

import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.flag.FlagSet;

/// The flags of `consul agent`. `ConfigFlags` in the module `config` knows which configuration key
/// each one sets. Only given flags reach the agent, so the defaults here are for the help;
/// `AgentHelpTest` compares them with those of the configuration.
@SuppressWarnings("CheckReturnValue")
final class AgentFlags {
  private AgentFlags() {}

  static void declare(FlagSet flags) {
    identity(flags);
    files(flags);
    security(flags);
    addresses(flags);
    joining(flags);
    interfaces(flags);
    logging(flags);
    compatibility(flags);
  }

  private static void identity(FlagSet flags) {
    flags.section("Role and identity");
    flags.toggle("dev", "Runs a single server in memory on 127.0.0.1, with the web interface");
    flags.toggle("server", "Runs a server, which stores the state, instead of a client agent");
    flags.toggle(
        "bootstrap", "Lets this server start a new cluster alone; use it on one server only");
    flags.declare(
        "bootstrap-expect",
        FlagKind.INT,
        "",
        "Starts a new cluster once N servers have found each other");
    flags.toggle("read-replica", "Makes this server copy the state without voting");
    flags.toggle("non-voting-server", "Deprecated name of -read-replica");
    flags.string("datacenter", "NAME", "Datacenter that the agent belongs to").byDefault("dc1");
    flags.string(
        "node", "NAME", "Name of the node, unique in its datacenter; the host name if omitted");
    flags.string("node-id", "UUID", "ID of the node; generated and stored if omitted");
    flags.declare(
        "disable-host-node-id",
        FlagKind.SWITCH,
        "true",
        "Generates a random node ID; false derives it from the machine");
    flags.list("node-meta", "KEY:VALUE", "Attaches metadata to the node");
  }

  private static void files(FlagSet flags) {
    flags.section("Files and configuration");
    flags.list("config-file", "FILE", "Reads settings from a file in HCL or JSON");
    flags.list("config-dir", "DIR", "Reads the .hcl and .json files of a directory, by name");
    flags.string(
        "config-format", "FORMAT", "Reads all files as hcl or as json, whatever their extension");
    flags.list("hcl", "TEXT", "Reads settings from this text");
    flags.string(
        "data-dir", "DIR", "Directory for all that must survive a restart; unused with -dev");
    flags.string("pid-file", "FILE", "Writes the process ID to this file");
  }

  private static void security(FlagSet flags) {
    flags.section("Security");
    flags.toggle("secure", "Starts a new cluster with tokens, TLS and encrypted gossip");
    flags.string(
        "secure-join", "FILE", "Joins such a cluster with a join file from its first server");
    flags.string("encrypt", "KEY", "First key for gossip encryption, from \"consul keygen\"");
    flags.toggle(
        "disable-keyring-file", "Does not store gossip keys, so a restart loses changes to them");
    flags.list("allow-write-http-from", "CIDR", "Accepts HTTP writes only from this network");
    flags.list(
        "serf-lan-allowed-cidrs", "CIDR", "Accepts members of the LAN pool only from this network");
    flags.list(
        "serf-wan-allowed-cidrs", "CIDR", "Accepts members of the WAN pool only from this network");
    flags.toggle(
        "enable-local-script-checks",
        "Allows checks that run programs, if configuration files define them");
    flags.toggle(
        "enable-script-checks",
        "Also allows them over HTTP, so callers can run programs on this machine");
  }

  private static void addresses(FlagSet flags) {
    flags.section("Addresses and ports");
    flags.string("bind", "IP", "Listens here for other agents").byDefault("0.0.0.0");
    flags.string(
        "advertise", "IP", "Address that other agents connect to; derived from -bind if omitted");
    flags.string(
        "advertise-wan", "IP", "Address that other datacenters connect to; -advertise if omitted");
    flags
        .string("client", "IP", "Listens here for HTTP and DNS; separate several with spaces")
        .byDefault("127.0.0.1");
    flags.string("serf-lan-bind", "IP", "Listens here for LAN gossip instead of on -bind");
    flags.string("serf-wan-bind", "IP", "Listens here for WAN gossip instead of on -bind");
    flags.declare("http-port", FlagKind.INT, "8500", "Port of the HTTP API; -1 disables it");
    flags.declare("https-port", FlagKind.INT, "-1", "Port of the HTTPS API; -1 disables it");
    flags.declare(
        "dns-port", FlagKind.INT, "8600", "Port for DNS over UDP and TCP; -1 disables it");
    flags.declare(
        "server-port", FlagKind.INT, "8300", "Port on which a server accepts RPC and Raft");
    flags.declare("serf-lan-port", FlagKind.INT, "8301", "Port for gossip within the datacenter");
    flags.declare(
        "serf-wan-port",
        FlagKind.INT,
        "8302",
        "Port for gossip between datacenters; -1 disables it");
  }

  private static void joining(FlagSet flags) {
    flags.section("Joining");
    flags.list(
        "retry-join",
        "ADDRESS",
        "Joins the cluster through this member, and retries until it works");
    flags.declare(
        "retry-interval",
        FlagKind.OPTIONAL_DURATION,
        "30s",
        "Pause between two attempts of -retry-join");
    flags.declare(
        "retry-max", FlagKind.INT, "0", "Stops the agent after N failed attempts; 0 for no limit");
    flags.list("retry-join-wan", "ADDRESS", "Like -retry-join, for a server of another datacenter");
    flags.declare(
        "retry-interval-wan",
        FlagKind.OPTIONAL_DURATION,
        "30s",
        "Pause between two attempts of -retry-join-wan");
    flags.declare("retry-max-wan", FlagKind.INT, "0", "Like -retry-max, for -retry-join-wan");
    flags.list("join", "ADDRESS", "Deprecated name of -retry-join");
    flags.list("join-wan", "ADDRESS", "Deprecated name of -retry-join-wan");
    flags.toggle("rejoin", "Contacts the members of the last run even after \"consul leave\"");
  }

  private static void interfaces(FlagSet flags) {
    flags.section("DNS, queries and web interface");
    flags
        .string("domain", "DOMAIN", "DNS domain under which nodes and services are found")
        .byDefault("consul.");
    flags.string("alt-domain", "DOMAIN", "Second DNS domain with the same records");
    flags.list(
        "recursor", "IP[:PORT]", "Forwards questions about other domains to this DNS server");
    flags.declare(
        "default-query-time",
        FlagKind.OPTIONAL_DURATION,
        "5m",
        "How long a blocking query waits if it sets no limit");
    flags.declare(
        "max-query-time",
        FlagKind.OPTIONAL_DURATION,
        "10m",
        "Upper limit for the wait of a blocking query");
    flags.declare(
        "check_output_max_size",
        FlagKind.INT,
        "4096",
        "Stores at most N bytes of the output of a check");
    flags.toggle("ui", "Serves the web interface on the ports of the API");
    flags.string("ui-content-path", "PATH", "URL path of the web interface").byDefault("/ui/");
    flags.string("ui-dir", "DIR", "Serves the files of this directory as the web interface");
  }

  private static void logging(FlagSet flags) {
    flags.section("Logging");
    flags
        .string(
            "log-level",
            "LEVEL",
            "Lowest level to log: trace, debug (with -dev), info, warn or error")
        .byDefault("info");
    flags.toggle("log-json", "Formats the log as JSON lines");
    flags.string(
        "log-file", "PATH", "Also logs to files, named after PATH and the time of their start");
    flags.declare(
        "log-rotate-bytes",
        FlagKind.INT,
        "0",
        "Starts a new log file at this size; 0 for no limit");
    flags.declare(
        "log-rotate-duration",
        FlagKind.OPTIONAL_DURATION,
        "24h",
        "Starts a new log file after this time");
    flags.declare(
        "log-rotate-max-files", FlagKind.INT, "0", "Keeps N old log files; 0 keeps all, -1 none");
  }

  private static void compatibility(FlagSet flags) {
    flags.section("Accepted for compatibility");
    flags.toggle("auto-reload-config", "No effect: run \"consul reload\" after you change a file");
    flags.declare("grpc-port", FlagKind.INT, "", "No effect: the agent has no gRPC listener");
    flags.declare("grpc-tls-port", FlagKind.INT, "", "No effect: the agent has no gRPC listener");
    flags.list(
        "primary-gateway",
        "ADDRESS",
        "No effect: datacenters connect directly, not through gateways");
    flags.declare("protocol", FlagKind.INT, "", "No effect: the gossip protocol is not selectable");
    flags.declare(
        "raft-protocol", FlagKind.INT, "", "No effect: the value, 2 or 3, is only reported");
    flags.toggle("syslog", "No effect: use standard output or -log-file");
    flags.string("partition", "NAME", "Not available: any name but \"default\" prevents the start");
    flags.string("segment", "NAME", "Not available: naming a segment prevents the start");
  }
}
