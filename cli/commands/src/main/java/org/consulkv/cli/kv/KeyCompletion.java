package org.consulkv.cli.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;

/// Completes the name of a key, one folder at a time.
public final class KeyCompletion {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_NAMES = 5000;

  /// Others choose the names, and bash inserts them without quotes. So only those are offered that
  /// mean nothing to a shell or a terminal, and are no option.
  private static final Pattern HARMLESS = Pattern.compile("(?![-=])[\\p{L}\\p{N}_./:=@%+,-]+");

  private KeyCompletion() {}

  /// @param command with its flags parsed, which select the agent
  public static List<String> names(ClientCommand command, String start, Terminal terminal) {
    List<String> names = new ArrayList<>();
    try (Response response =
        KvCalls.keys(command.client(terminal).withTimeout(TIMEOUT), start)
            .param("separator", "/")
            .param("limit", Integer.toString(MAX_NAMES))
            .send()) {
      // Given only some of the names, a shell would insert the start that those share.
      if (response.status() == 200 && response.header("X-Consul-Next-Cursor").isEmpty()) {
        KvPair.elements(response)
            .forEachRemaining(name -> names.add((start.startsWith("/") ? "/" : "") + name));
      }
    } catch (ClientError e) {
      // A message would garble the line that is being typed. The command itself will report it.
      return List.of();
    }
    return names.stream().filter(HARMLESS.asMatchPredicate()).toList();
  }
}
