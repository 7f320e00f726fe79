package org.consulkv.cli.keyring;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.GoBase64;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul keyring`.
public final class Keyring extends ClientCommand {
  private static final int MOST_RELAYS = 5;
  private static final String OUTDATED_JOIN_FILES =
      "New agents need the new key. With secure, saved join files have the old one: run \"consul"
          + " reload\" on each server, and replace your copies with secure/join-*.json from the"
          + " data directory of one. Otherwise, update encrypt.";

  private final Flag install =
      flags.string(
          "install", "KEY", "Installs a key on all members, as \"consul keygen\" prints it");
  private final Flag list =
      flags.toggle("list", "Prints the keys of each pool, and how many members have them");
  private final Flag listPrimary =
      flags.toggle("list-primary", "Like -list, but only the primary keys");
  private final Flag localOnly =
      flags.toggle("local-only", "Restricts a list to the agent's own datacenter");
  private final Flag relayFactor =
      flags.integer(
          "relay-factor", "0", "Relays each response through N other members, from 0 to 5");
  private final Flag remove =
      flags.string(
          "remove", "KEY", "Deletes a key from all members; it must not be the primary key");
  private final Flag use =
      flags.string("use", "KEY", "Makes an installed key the primary key of all members");
  private final OutputFormat format = outputFormat();

  public Keyring() {
    super(RequestScope.AGENT, "error");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul keyring [options]",
        "Lists or rotates the gossip encryption keys",
        """
        Specify exactly one of -list, -list-primary, -install, -use and -remove. Agents
        encrypt with their primary key and decrypt with any key that they have.

        To rotate a key, run -install and -use with the new one, then -remove with the
        old one.
        """,
        "consul keyring -list",
        "consul keyring -install=\"$NEW_KEY\"");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    long operations =
        Stream.of(install, use, remove).filter(it -> !it.text().isEmpty()).count()
            + Stream.of(list, listPrimary).filter(Flag::isOn).count();
    if (operations == 0) {
      terminal.usage(shortHelp());
      terminal.hint("Give one of -list, -list-primary, -install, -use and -remove.");
      return ExitCode.FAILED;
    }
    if (operations > 1) {
      return terminal.fail("Only a single action is allowed");
    }
    if (relayFactor.number() < 0 || relayFactor.number() > MOST_RELAYS) {
      return terminal.fail("Error parsing relay factor: must be between 0 and " + MOST_RELAYS);
    }
    if (localOnly.isOn() && !list.isOn() && !listPrimary.isOn()) {
      return terminal.fail(
          "Error validating local-only: local-only can only be set for list requests");
    }
    if (list.isOn() || listPrimary.isOn()) {
      if (!format.isJson()) {
        terminal.print("==> Gathering installed encryption keys...");
      }
      return show(client, terminal);
    }
    return change(client, terminal);
  }

  private int change(Client client, Terminal terminal) {
    if (!install.text().isEmpty()) {
      terminal.print("==> Installing new gossip encryption key...");
      send(client.post("/v1/operator/keyring"), install.text());
      return ExitCode.OK;
    }
    if (!use.text().isEmpty()) {
      terminal.print("==> Changing primary gossip encryption key...");
      send(client.put("/v1/operator/keyring"), use.text());
    } else {
      announceContext(terminal);
      terminal.print("==> Removing gossip encryption key...");
      send(client.delete("/v1/operator/keyring"), remove.text());
    }
    terminal.hint(OUTDATED_JOIN_FILES);
    return ExitCode.OK;
  }

  private void send(Request request, String key) {
    relayed(request).jsonBody(new JsonObject().put("Key", key)).sendOk().close();
  }

  private Request relayed(Request request) {
    return request.paramIf(
        relayFactor.number() != 0, "relay-factor", Long.toString(relayFactor.number()));
  }

  private int show(Client client, Terminal terminal) {
    Request request = relayed(client.get("/v1/operator/keyring"));
    request.paramIf(localOnly.isOn(), "local-only", "true");
    List<JsonObject> rings = request.sendOk().objects();
    if (format.printed(rings, terminal)) {
      return ExitCode.OK;
    }
    for (JsonObject ring : rings) {
      String pool =
          ring.isTrue("WAN")
              ? "WAN"
              : ring.text("Datacenter")
                  + (ring.text("Segment").isEmpty() ? "" : " [" + ring.text("Segment") + "]")
                  + " (LAN)";
      terminal.printLines("", pool + ":");
      JsonObject keys = ring.object(listPrimary.isOn() ? "PrimaryKeys" : "Keys");
      for (String key : keys.names()) {
        terminal.printLines("  " + key + " [" + keys.text(key) + "/" + ring.text("NumNodes") + "]");
      }
    }
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    String key = install.text() + use.text() + remove.text();
    GoBase64 decoded = GoBase64.decode(key.getBytes(StandardCharsets.UTF_8));
    boolean isValid =
        decoded.error().isEmpty() && List.of(16, 24, 32).contains(decoded.bytes().length());
    return key.isEmpty() || isValid
        ? List.of()
        : List.of("\"consul keygen\" prints a valid gossip key.");
  }
}
