package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// Reads the argument with a key or prefix.
final class KeyArgument {

  private static final int MAX_NAMES = 2000;
  private static final int MAX_LEVELS = 5;

  private KeyArgument() {}

  /// @return empty if it is missing; without a leading slash, because no key starts with one
  /// @throws CommandError if there are too many arguments
  static String of(List<String> arguments) {
    Command.refuseSecondArgument(arguments);
    String key = arguments.isEmpty() ? "" : arguments.getFirst();
    return key.startsWith("/") ? key.substring(1) : key;
  }

  /// Adds a hint to the error of [#of], should that be printed.
  static void explainSurplus(String hint, Terminal terminal) {
    terminal.hintAfterSurplus(() -> List.of(hint));
  }

  /// Explains a final `*`, which is only a character of the name.
  static void noteWildcard(String key, Terminal terminal) {
    if (key.endsWith("*")) {
      terminal.hint(
          "A * is not a wildcard. For all keys with a prefix, use -recurse without the *.");
    }
  }

  /// Points out a folder that was named without its slash. Scripts are spared the request.
  static void noteFolder(Client client, String key, Terminal terminal) {
    if (terminal.isScreen() && !namesIn(client, key + "/").isEmpty()) {
      terminal.hint(
          ShellWords.quote(key + "/")
              + " is a folder. For its keys, add -recurse before that name, with the slash.");
    }
  }

  /// Names an existing key or folder whose name is close to that of a missing key. It lists one
  /// level at a time with the caller's token, from the key's folder upwards. Scripts are spared the
  /// requests.
  static void noteNeighbour(Client client, String key, Terminal terminal) {
    for (int end = key.length(), levels = 0;
        terminal.isScreen() && end > 0 && levels < MAX_LEVELS;
        levels++) {
      int start = key.lastIndexOf('/', end - 1) + 1;
      List<String> names = namesIn(client, key.substring(0, start));
      if (!names.isEmpty()) {
        String rest = key.substring(end);
        List<String> parts =
            names.stream()
                .filter(name -> name.endsWith("/") != rest.isEmpty())
                .map(name -> name.substring(start).replace("/", ""))
                .toList();
        Choices.nearest(key.substring(start, end), parts)
            .map(part -> key.substring(0, start) + part + rest)
            .filter(near -> rest.isEmpty() || namesIn(client, near).contains(near))
            .ifPresent(near -> terminal.hint("Did you mean " + Quoting.go(near) + "?"));
        return;
      }
      end = start - 1;
    }
  }

  /// Returns the first names with a prefix, up to the next slash; none after an error.
  private static List<String> namesIn(Client client, String prefix) {
    Request names =
        client
            .forHints()
            .request("GET", KvCalls.path(prefix))
            .param("keys", "")
            .param("separator", "/")
            .param("limit", Integer.toString(MAX_NAMES));
    try (Response response = names.send()) {
      return response.status() == 200 && response.json() instanceof List<?> found
          ? found.stream().map(JsonObject::textOf).filter(it -> it.startsWith(prefix)).toList()
          : List.of();
    } catch (ClientError _) {
      return List.of(); // The command has its result without a hint.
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
