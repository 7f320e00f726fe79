package org.consulkv.config.api;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.SecretUrls;

/// One entry of `watches`. An empty string means "not set".
///
/// @param tags for the type `service`: instances must have all of these tags
/// @param changes for `keyprefix` and `service`: whether the handler receives single changes
/// @param handler what to run for every change
public record WatchConfig(
    String type,
    String key,
    String prefix,
    String service,
    String serviceId,
    List<String> tags,
    boolean passingOnly,
    String state,
    String name,
    String filter,
    String node,
    boolean failuresOnly,
    boolean recoveries,
    String token,
    String tokenFile,
    String datacenter,
    boolean stale,
    boolean changes,
    Handler handler,
    Sharing sharing) {
  public WatchConfig {
    tags = List.copyOf(tags);
  }

  /// The settings of a watch of the activity log that several agents share.
  ///
  /// @param name empty if the watch is not shared
  public record Sharing(String name, String heartbeatUrl, Duration heartbeatInterval) {
    /// Without the URL, which may be a secret.
    @Override
    public String toString() {
      return "Sharing[" + name + "]";
    }
  }

  public boolean isShared() {
    return !sharing.name().isEmpty();
  }

  /// Returns why the handler cannot work; empty if nothing is known against it. Reads the file
  /// system.
  public Optional<String> handlerProblem() {
    return switch (handler) {
      case Handler.Script script -> problemOf(script.command());
      case Handler.Http http ->
          Optional.of("the URL of the handler is malformed")
              .filter(_ -> !SecretUrls.isWellFormed(http.path()));
    };
  }

  private static Optional<String> problemOf(List<String> command) {
    // In a command line, only a path is sure to be a program.
    boolean isLine = command.size() == 3 && command.subList(0, 2).equals(List.of("/bin/sh", "-c"));
    String program = isLine ? command.getLast().strip().split("\\s", 2)[0] : command.getFirst();
    if (program.contains("\0") || (isLine && !program.matches("\\.{0,2}/[\\w./-]+"))) {
      return Optional.empty();
    }
    List<Path> candidates =
        program.contains("/")
            ? List.of(Path.of(program))
            : Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(directory -> Path.of(directory, program))
                .toList();
    if (candidates.stream().anyMatch(it -> Files.isRegularFile(it) && Files.isExecutable(it))) {
      return Optional.empty();
    }
    boolean exists = candidates.stream().anyMatch(Files::exists);
    return Optional.of(
        "the handler "
            + SecretUrls.redact(program)
            + (exists ? " is not executable" : " does not exist"));
  }

  /// The action to run for every change.
  public sealed interface Handler {

    /// A program with its arguments.
    record Script(List<String> command) implements Handler {
      public Script {
        command = List.copyOf(command);
      }
    }

    /// An HTTP request.
    ///
    /// @param path the complete URL
    /// @param forChat whether the body has the field `text`
    record Http(
        String path,
        String method,
        Duration timeout,
        Map<String, List<String>> headers,
        boolean tlsSkipVerify,
        boolean forChat)
        implements Handler {
      public Http {
        headers = HashTables.copyOf(headers);
      }
    }
  }
}
