package org.consulkv.cli.command;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The hints that follow from the text of an error alone, whichever command prints it. Most of
/// these texts are Consul's, which programs match, so they cannot say more themselves.
final class NextSteps {
  /// Pairs of lines: the phrases of errors, separated by `|`, and their hint.
  private static final List<String> TABLE =
      """
      No such ACL policy|No such policy
      "consul acl policy list" shows the policies that exist.
      No such ACL role|No such role
      "consul acl role list" shows the roles that exist.
      No such token
      Give the AccessorID of the token, as "consul acl token list" shows it.
      No service registered with ID|Unknown service ID
      Give the ID of an instance on this agent; "consul catalog service NAME" lists IDs and nodes. For the node _agentless, give -agentless.
      Interval must be > 0
      Add an interval to the check, such as interval = "10s".
      No node found with name|Could not find a coordinate
      "consul members" lists the names of the nodes.
      not found in the Raft configuration|has no vote, or does not exist
      Give a value of the column ID of "consul operator raft list-peers".
      unknown message type
      Give the other agent's gossip address. Its port is 8301 by default, not that of HTTP.
      encrypt has invalid key|LAN) error: illegal base64|LAN) error: key size
      "consul keygen" prints a valid gossip key.
      requires 'server = true'
      Add -server, or remove that setting.
      illegal character ':'
      HCL has the form key = value. A file in JSON must end in .json; YAML is not supported.
      Invalid filter|boolean expression evaluator
      A filter compares a field with a value, as in -filter='Node == "web-1"' or -filter='Key contains "db"'.
      Unexpected response code: 301
      The name must not contain //, or a part that is . or ..
      failed session lookup|invalid session
      -session needs the ID of a live session. To run a program under a lock, use "consul lock".
      it does not exist or has no TTL
      To give a key a TTL, write it with "consul kv put -ttl=30s KEY VALUE".
      has no TTL check
      Write the key with "consul kv put -check-ttl=30s KEY VALUE" first.
      No history exists for
      For a folder, add -recurse before its name. "consul kv ls" lists the keys.
      Error base 64 decoding value
      In an export, each value is in Base64. For plain values, use "consul kv sync".
      failed to decompress snapshot
      The file is corrupt, or not from "consul snapshot save". Load the output of "consul kv export" with "consul kv import @FILE".
      Unsupported watch type
      The usual values of -type are key, keyprefix, services, service, nodes, checks and event.
      Must specify a single key
      Name it with -key=KEY. For a folder, give -type=keyprefix and -prefix=PREFIX.
      Must specify a single prefix
      Name it with -prefix=PREFIX. For one key, give -type=key and -key=KEY.
      Must specify a single service to
      Name it with -service=NAME.
      invalid ip address
      Give only an IP address. Ports have options of their own, such as -http-port.
      Unknown token:
      Put double quotes around text in HCL, as in policy = "write".
      .yaml: invalid character|.yml: invalid character
      Definitions are in HCL or JSON, not YAML. A file web.hcl has: service { name = "web" port = 80 }
      got: end of file
      The file ends too early. Look for a brace, bracket or quote that is not closed.
      invalid character '<'
      That is HTML or XML, not JSON. The address of an agent has no path such as /ui.
      Unknown log level
      The levels are trace, debug, info, warn and error.
      invalid config entry kind
      The usual kinds are service-defaults, proxy-defaults and service-intentions.
      :80: connect
      The address has no port. The HTTP API has port 8500 by default.
      """
          .lines()
          .toList();

  private NextSteps() {}

  static List<String> after(String error) {
    return IntStream.range(0, TABLE.size() / 2)
        .filter(row -> Stream.of(TABLE.get(2 * row).split("[|]", -1)).anyMatch(error::contains))
        .mapToObj(row -> TABLE.get(2 * row + 1))
        .toList();
  }
}
