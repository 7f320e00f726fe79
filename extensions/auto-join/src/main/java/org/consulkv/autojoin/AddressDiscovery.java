package org.consulkv.autojoin;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.consulkv.base.file.FileErrors;
import org.consulkv.config.cluster.AutoJoinEntry;
import org.consulkv.environment.AgentException;
import org.consulkv.ports.Clock;

/// Finds the addresses for an entry of `retry_join` with `provider=` or `exec=`. It keeps nothing
/// between calls, so changed files and credentials take effect at the next attempt.
///
/// It uses no SDK of a platform, because every agent would carry their many jars. `exec=` serves
/// the platforms that have no provider here.
///
/// Threading: thread-safe.
public final class AddressDiscovery {
  private final Environment environment;
  private final Clock clock;

  /// @param variables the environment of the process
  public AddressDiscovery(Map<String, String> variables, Clock clock) {
    this.environment = new Environment(variables);
    this.clock = clock;
  }

  /// Returns at least one `host` or `host:port`. Blocks.
  ///
  /// @throws AgentException if there is none, with the reason
  public List<String> addresses(AutoJoinEntry entry) {
    List<String> found;
    try {
      found =
          switch (entry.provider()) {
            case AutoJoinEntry.KUBERNETES -> KubernetesPods.addresses(entry, environment);
            case AutoJoinEntry.AWS -> new AwsInstances(entry, environment, clock).addresses();
            case AutoJoinEntry.EXEC -> printedBy(entry.get(AutoJoinEntry.EXEC));
            default -> throw new IOException("not supported");
          };
    } catch (IOException e) {
      String reason =
          e instanceof java.nio.file.FileSystemException file
              ? file.getFile() + ": " + FileErrors.describe(e)
              : e.getMessage();
      throw new AgentException(entry + ": " + reason);
    }
    if (found.isEmpty()) {
      throw new AgentException(entry + ": no addresses found");
    }
    return found.stream().distinct().toList();
  }

  private static List<String> printedBy(String command) throws IOException {
    String output = ExternalCommand.shell(command).strip();
    List<String> words = output.isEmpty() ? List.of() : List.of(output.split("\\s+", -1));
    if (!words.stream().allMatch(word -> word.matches("[\\w.:%\\[\\]-]+"))) {
      throw new IOException("the command must print only addresses, separated by white space");
    }
    return words;
  }
}
