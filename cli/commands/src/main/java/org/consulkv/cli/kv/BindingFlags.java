package org.consulkv.cli.kv;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.RegistrationMode;

/// The flags that give a key checks. They are sent as parameters of the same names, and the agent
/// validates them.
final class BindingFlags {
  private final Flag named;
  private final Flag agentless;
  private final Flag deleteAfter;
  private final Flag probeFrom;
  private final List<Flag> targets;
  private final List<Flag> ownValues;
  private final List<Flag> switches;

  BindingFlags(FlagSet flags) {
    named = flags.list("check", "[NODE/]ID", "Binds the key to an existing check").asExtension();
    agentless =
        flags
            .list("agentless-check", "ID", "Binds the key to a check of an instance with no agent")
            .asExtension();
    deleteAfter =
        flags.extension(
            "delete-after", "DURATION", "Deletes the key once it has been critical this long");
    probeFrom =
        flags.extension(
            "probe-from", "WHO", "Where the check runs: agent (the one you call) or servers");
    targets =
        List.of(
            flags.extension(
                "http", "URL", "Adds an HTTP check of this URL, as in http://{value}/ready"),
            flags.extension(
                "tcp", "HOST:PORT", "Adds a TCP check of this address; accepts {value}"),
            flags.extension(
                "grpc", "HOST:PORT", "Adds a gRPC check of this address; accepts {value}"));
    ownValues =
        List.of(
            flags.extension(
                "check-ttl", "DURATION", "Adds a TTL check that needs a heartbeat this often"),
            flags.extension(
                "interval", "DURATION", "Check interval for -http, -tcp or -grpc; 10s if omitted"),
            flags.extension("timeout", "DURATION", "Health check timeout"),
            flags.extension(
                "expect-status", "CODES", "Status codes that pass the -http check, as in 200,204"),
            flags.extension(
                "expect-body", "REGEXP", "Pattern that the -http response body must match"),
            flags.extension(
                "reject-body", "REGEXP", "Pattern that the -http response body must not match"),
            flags.extension(
                "grace", "DURATION", "Grace period in which a new check's failures are ignored"));
    switches =
        List.of(
            flags
                .toggle("tls-skip-verify", "Accepts any certificate from the checked server")
                .asExtension(),
            flags.toggle("grpc-use-tls", "Connects to -grpc with TLS").asExtension(),
            flags.toggle("no-checks", "Removes all checks from the key"));
  }

  boolean isSet() {
    return named.isSet()
        || agentless.isSet()
        || deleteAfter.isSet()
        || probeFrom.isSet()
        || hasOthersThanNamed();
  }

  Request addTo(Request request) {
    for (String check : namedChecks()) {
      request.param(named.name(), check);
    }
    Stream.of(targets, ownValues, List.of(deleteAfter, probeFrom))
        .flatMap(List::stream)
        .filter(Flag::isSet)
        .forEach(flag -> request.param(flag.name(), flag.text()));
    switches.stream().filter(Flag::isOn).forEach(flag -> request.param(flag.name(), ""));
    return request;
  }

  /// Points out the traps of the check that was just written with this value.
  void advise(byte[] value, Client client, Terminal terminal) {
    for (Flag target : targets.stream().filter(Flag::isSet).toList()) {
      String text = new String(value, StandardCharsets.UTF_8);
      boolean followsValue = ProbeTarget.followsValue(target.text());
      String address = followsValue ? text : ProbeTarget.address(target.text());
      if (!followsValue && ProbeTarget.isAddress(text)) {
        terminal.error(
            "Warning: the check keeps probing "
                + address
                + " when the value changes. To probe the value, write {value} in place of that"
                + " address in -"
                + target.name()
                + ".");
      }
      if (!probeFrom.isSet() && !ProbeTarget.isLocal(address) && probesItself(client)) {
        terminal.error(
            "Note: only this agent probes, and the key is critical while it is down."
                + " With -probe-from=servers, another server takes over.");
      }
    }
  }

  /// False if the agent does not answer, because advice must not fail a write that has succeeded.
  private static boolean probesItself(Client client) {
    try {
      return !RegistrationMode.isAgentlessByDefault(client);
    } catch (ClientError _) {
      return false;
    }
  }

  /// Returns the binding in JSON, with this definition as the key's own check.
  JsonObject with(JsonObject definition) {
    if (hasOthersThanNamed()) {
      throw new CommandError(
          "Error! -check-file can be combined only with -check, -probe-from and -delete-after");
    }
    JsonObject binding =
        new JsonObject()
            .put("Checks", namedChecks().stream().map(BindingFlags::reference).toList())
            .put("Check", definition);
    probeFrom.copyTo(binding, "ProbeFrom");
    return deleteAfter.isSet() ? binding.put("DeleteAfter", deleteAfter.text()) : binding;
  }

  /// Each in the form `[NODE/]ID`.
  private List<String> namedChecks() {
    return Stream.concat(
            named.all().stream(), agentless.all().stream().map(id -> NodeNames.VIRTUAL + "/" + id))
        .toList();
  }

  private boolean hasOthersThanNamed() {
    return Stream.concat(targets.stream(), ownValues.stream()).anyMatch(Flag::isSet)
        || switches.stream().anyMatch(Flag::isOn);
  }

  private static JsonObject reference(String check) {
    int slash = check.indexOf('/');
    return new JsonObject()
        .put("Node", check.substring(0, Math.max(slash, 0)))
        .put("CheckID", check.substring(slash + 1));
  }
}
