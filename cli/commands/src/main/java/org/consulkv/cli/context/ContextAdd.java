package org.consulkv.cli.context;

import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Context;
import org.consulkv.cli.command.ContextStore;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.socket.AgentAddress;

/// `consul context add`.
public final class ContextAdd extends ContextCommand {
  private final Flag address =
      flags.string("http-addr", "ADDRESS", "Agent: [https://]HOST:PORT or unix://PATH; required");
  private final Flag token = flags.string("token", "SECRET", "Token, which the context stores");
  private final Flag tokenFile =
      flags.string("token-file", "FILE", "File with the token, instead of -token");
  private final Flag caFile =
      flags.string("ca-file", "FILE", "PEM file with the CA certificates to trust");
  private final Flag caPath =
      flags.string("ca-path", "DIR", "Directory with the CA certificates to trust");
  private final Flag clientCert =
      flags.string("client-cert", "FILE", "Client certificate to present to the agent");
  private final Flag clientKey = flags.string("client-key", "FILE", "Private key of -client-cert");
  private final Flag serverName =
      flags.string("tls-server-name", "NAME", "Name to expect in the agent's certificate");
  private final Flag replace = flags.toggle("replace", "Replaces the context if it exists");

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul context add [options] NAME",
        "Saves an address with its CA, certificate and token under a name",
        """
        Takes nothing from the environment, and does not select the context. Saves the
        paths of files, not their content, so commands follow a rotation.
        """,
        "consul context add -http-addr=127.0.0.1:8500 dev",
        "consul context add -http-addr=https://db:8501 -ca-file=ca.pem -token-file=t prod");
  }

  @Override
  void change(String name, Terminal terminal) {
    Context.requireValidName(name);
    var context = new Context(name, variables());
    ContextStore.update(
        terminal,
        store -> {
          if (store.has(name) && !replace.isOn()) {
            throw new ClientError("the context " + name + " exists. Add -replace to replace it");
          }
          store.put(context);
        });
    replace.setUsed(true);
    terminal.print("Saved " + context);
  }

  private Map<String, String> variables() {
    for (FlagSet.Given given : flags.given()) {
      if (given.flag().text().isEmpty()) {
        throw new ClientError("-" + given.flag().name() + " is empty. Give a value, or omit it");
      }
    }
    if (!address.isSet()) {
      throw new ClientError("a context needs an address. Add -http-addr");
    } else if (token.isSet() && tokenFile.isSet()) {
      throw new ClientError("-token and -token-file both name a token. Remove one");
    } else if (token.text().chars().anyMatch(Character::isISOControl)) {
      throw new ClientError("-token has a line break or another control character. Remove it");
    } else if (clientCert.isSet() != clientKey.isSet()) {
      throw new ClientError("give both -client-cert and -client-key");
    }
    AgentAddress agent = AgentAddress.parse(address.text(), false);
    if (!agent.tls()
        && (caFile.isSet() || caPath.isSet() || clientCert.isSet() || serverName.isSet())) {
      throw new ClientError("the options for TLS need an address that starts with https://");
    }
    Map<String, String> variables = new HashMap<>();
    variables.put(
        Context.ADDRESS, agent.unix() ? "unix://" + absolute(agent.host()) : address.text());
    variables.put(Context.TOKEN, token.text());
    variables.put(Context.TOKEN_FILE, path(tokenFile, File::isFile));
    variables.put(Context.CA_FILE, path(caFile, File::isFile));
    variables.put(Context.CA_PATH, path(caPath, File::isDirectory));
    variables.put(Context.CLIENT_CERT, path(clientCert, File::isFile));
    variables.put(Context.CLIENT_KEY, path(clientKey, File::isFile));
    variables.put(Context.SERVER_NAME, serverName.text());
    variables.values().removeIf(String::isEmpty);
    return variables;
  }

  /// Returns a path that works in any directory; empty if the flag is not given.
  private static String path(Flag flag, Predicate<File> hasRightType) {
    if (!flag.isSet()) {
      return "";
    }
    var file = new File(flag.text());
    if (!hasRightType.test(file) || !file.canRead() || flag.text().startsWith("/dev/std")) {
      throw new ClientError(
          "later commands could not read -" + flag.name() + "=" + flag.text() + ". Check the path");
    }
    return absolute(flag.text());
  }

  private static String absolute(String path) {
    return new File(path).getAbsolutePath();
  }
}
