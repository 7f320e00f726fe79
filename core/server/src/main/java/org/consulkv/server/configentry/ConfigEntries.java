package org.consulkv.server.configentry;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.configentry.FieldType.Struct;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigOutcome;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;

/// Writes configuration entries. They are normalised and checked here, on the leader.
///
/// Threading: thread-safe.
public final class ConfigEntries {
  private static final String UNDECODABLE = "Bad request: Request decoding failed: ";
  private static final String HIDDEN_CONFLICT =
      "the change conflicts with the configuration of a service that the token may not read";

  private final CommandProposer writes;
  private final Supplier<Snapshot> snapshots;

  public ConfigEntries(CommandProposer writes, Supplier<Snapshot> snapshots) {
    this.writes = writes;
    this.snapshots = snapshots;
  }

  /// Creates or replaces an entry.
  ///
  /// @param entry from [#parse]
  /// @param expectedIndex write only if the entry has this ModifyIndex; 0 if there must be none
  /// @param caller decides which services an error may name
  /// @return whether it was written
  public CompletableFuture<Boolean> put(
      ConfigEntry entry, OptionalLong expectedIndex, Authorizer caller) {
    Optional<String> problem = ExternalServices.problem(snapshots.get(), entry);
    if (problem.isPresent()) {
      return CompletableFuture.failedFuture(new ApiException(ErrorKind.REFUSED, problem.get()));
    }
    return propose(
            expectedIndex.isPresent()
                ? new ConfigCommand.CompareAndSet(entry, expectedIndex.getAsLong())
                : new ConfigCommand.Set(entry),
            caller)
        .thenApply(outcome -> !(outcome instanceof ConfigOutcome.StaleIndex));
  }

  /// Creates an entry of the server's configuration, unless there is one of its kind and name.
  public CompletableFuture<Void> create(ConfigEntry entry) {
    return put(entry, OptionalLong.of(0), Authorizer.UNRESTRICTED).thenApply(_ -> null);
  }

  /// Removes an entry. One that does not exist counts as removed.
  public CompletableFuture<Void> delete(String kind, String name, Authorizer caller) {
    return propose(new ConfigCommand.Delete(kind, name), caller).thenApply(_ -> null);
  }

  /// Removes an entry if it still has this ModifyIndex.
  ///
  /// @return whether it was removed
  public CompletableFuture<Boolean> delete(
      String kind, String name, long expectedIndex, Authorizer caller) {
    return propose(new ConfigCommand.CompareAndDelete(kind, name, expectedIndex), caller)
        .thenApply(outcome -> !(outcome instanceof ConfigOutcome.StaleIndex));
  }

  /// @param error how to refuse another kind
  /// @throws ApiException if there is no such kind
  public static void requireKind(String kind, ErrorKind error) {
    if (ConfigKinds.fields(kind).isEmpty()) {
      throw new ApiException(error, "invalid config entry kind: " + kind);
    }
  }

  /// The entry in the form in which it is stored.
  ///
  /// @throws ApiException if it is malformed or breaks a rule of its kind
  public static ConfigEntry parse(Fields given) {
    if (!given.has("Kind") && !given.has("kind")) {
      throw undecodable("Payload does not contain a kind/Kind key at the top level");
    }
    if (!(given.get(given.has("Kind") ? "Kind" : "kind") instanceof Text(String kind))) {
      throw undecodable("Kind value in payload is not a string");
    }
    Struct fields =
        ConfigKinds.fields(kind)
            .orElseThrow(() -> undecodable("invalid config entry kind: " + kind));
    var normalizer = new ConfigEntryNormalizer();
    Fields normalized = normalizer.normalize(fields, given);
    if (!normalizer.problems().isEmpty()) {
      throw undecodable(normalizer.problems());
    }
    Fields entry = ConfigEntryDefaults.complete(kind, normalized);
    String name = kind.equals(ConfigKinds.MESH) ? ConfigKinds.MESH : entry.text("Name");
    ConfigEntryValidator.check(kind, name, entry);
    return ConfigEntry.of(kind, name, entry);
  }

  private static ApiException undecodable(String problem) {
    return new ApiException(ErrorKind.BAD_REQUEST, UNDECODABLE + problem);
  }

  private CompletableFuture<Outcome> propose(ConfigCommand command, Authorizer caller) {
    return writes
        .propose(command)
        .thenApply(outcome -> {
          if (outcome instanceof ConfigOutcome.Conflict(String message, List<String> services)) {
            boolean readable =
                services.stream()
                    .allMatch(name -> caller.allows(Resource.SERVICE, Access.READ, name));
            throw new ApiException(ErrorKind.REFUSED, readable ? message : HIDDEN_CONFLICT);
          }
          if (outcome instanceof Outcome.Failed failed) {
            throw new ApiException(ErrorKind.REFUSED, failed.message());
          }
          return outcome;
        });
  }
}
