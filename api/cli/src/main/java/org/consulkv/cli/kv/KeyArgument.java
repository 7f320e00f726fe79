package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.ShellWords;
import org.consulkv.cli.command.Terminal;

/// Reads the argument with a key or prefix.
final class KeyArgument {
  private static final String TOO_MANY = "Too many arguments";

  private KeyArgument() {}

  /// @return empty if it is missing; without a leading slash, because no key starts with one
  /// @throws CommandError if there are too many arguments
  static String of(List<String> arguments) {
    if (arguments.size() > 1) {
      throw new CommandError(TOO_MANY + " (expected 1, got " + arguments.size() + ")");
    }
    String key = arguments.isEmpty() ? "" : arguments.getFirst();
    return key.startsWith("/") ? key.substring(1) : key;
  }

  /// Adds a hint to the error of [#of], should that be printed.
  static void explainSurplus(String hint, Terminal terminal) {
    terminal.hintAfter(TOO_MANY, () -> List.of(hint));
  }

  /// Explains a final `*`, which is only a character of the name.
  static void noteWildcard(String key, Terminal terminal) {
    if (key.endsWith("*")) {
      terminal.hint("A * is no wildcard. For all keys with a prefix, use -recurse without the *.");
    }
  }

  /// Points out a folder that was named without its slash. Scripts are spared the request.
  static void noteFolder(Client client, String key, Terminal terminal) {
    if (!terminal.isScreen()) {
      return;
    }
    String folder = key + "/";
    Request names =
        client
            .request("GET", "/v1/kv/" + PercentEncoding.key(folder))
            .param("keys", "")
            .param("separator", "/");
    try (Response response = names.send()) {
      if (response.status() == 200) {
        terminal.hint(
            ShellWords.quote(folder)
                + " is a folder. For its keys, add -recurse before that name, with the slash.");
      }
    } catch (ClientError _) {
      // The command has its result without the hint.
    }
  }

  /// Like [#of], but a missing argument is an error unless it is optional.
  static String required(List<String> arguments, boolean optional) {
    String key = of(arguments);
    if (key.isEmpty() && !optional) {
      throw new CommandError("Error! Missing KEY argument");
    }
    return key;
  }
}
