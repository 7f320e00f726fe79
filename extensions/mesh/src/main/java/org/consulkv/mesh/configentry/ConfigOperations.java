package org.consulkv.mesh.configentry;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigOutcome;
import org.consulkv.state.configentry.ConfigQueries;

/// The operations on configuration entries.
public final class ConfigOperations {
  private static final String HIDDEN_CONFLICT =
      "the change conflicts with the configuration of a service that the token may not read";

  private static final ResultFilter<List<ConfigEntry>> READABLE =
      ResultFilter.each(
          (caller, entry) ->
              ConfigPermissions.toRead(entry.kind(), entry.name()).isGrantedBy(caller),
          Resource.SERVICE,
          Resource.INTENTION,
          Resource.MESH);

  private ConfigOperations() {}

  /// Creates or replaces an entry, and returns whether it was written.
  ///
  /// @param entry from [ConfigEntries#parse]
  /// @param expectedIndex write only if the entry has this ModifyIndex; 0 if there must be none
  public record Put(ConfigEntry entry, OptionalLong expectedIndex) implements Action<Boolean> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return ConfigPermissions.toWrite(entry);
    }

    @Override
    public List<String> resources() {
      return List.of(entry.kind() + ":" + entry.name());
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return context.caller().has(permission(context)); // a denial does not wait for a leader
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      ConfigEntries.requireMatchingProtocol(context.snapshot(), entry);
      PermissiveMode.requireAllowed(context.snapshot(), entry);
      return put(context, entry, expectedIndex);
    }
  }

  /// Creates an entry of the server's configuration, unless there is one of its kind and name. It
  /// may depend on an entry that is not applied yet.
  public record Bootstrap(ConfigEntry entry) implements Action<Boolean> {
    @Override
    public Permission permission(Context context) {
      return ConfigPermissions.toWrite(entry);
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return put(context, entry, OptionalLong.of(0));
    }
  }

  /// Removes an entry. One that does not exist counts as removed.
  public record Delete(String kind, String name) implements Action<Boolean> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return true;
    }

    @Override
    public void validate() {
      ConfigEntries.requireKind(kind, ErrorKind.BAD_REQUEST);
    }

    @Override
    public Permission permission(Context context) {
      return ConfigPermissions.toWrite(kind, name);
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return propose(context, new ConfigCommand.Delete(kind, name));
    }
  }

  /// Removes an entry if it has this ModifyIndex, and returns whether it had.
  public record CompareAndDelete(Delete delete, long expectedIndex) implements Action<Boolean> {
    @Override
    public boolean belongsToPrimary(Context context) {
      return true;
    }

    @Override
    public void validate() {
      delete.validate();
    }

    @Override
    public Permission permission(Context context) {
      return delete.permission(context);
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return propose(
          context, new ConfigCommand.CompareAndDelete(delete.kind(), delete.name(), expectedIndex));
    }
  }

  /// One entry, or none.
  public record Get(String kind, String name) implements ConfigRead<Optional<ConfigEntry>> {
    @Override
    public void validate() {
      requireKindOrNone(kind);
    }

    @Override
    public Permission permission(Context context) {
      return ConfigPermissions.toRead(kind, name);
    }

    @Override
    public ResultFilter<Optional<ConfigEntry>> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<Optional<ConfigEntry>> evaluate(ReadContext context) {
      return ConfigQueries.get(context.snapshot(), context.watches(), kind, name);
    }
  }

  /// The selected entries of a kind.
  public record OfKind(String kind, Filter<ConfigEntry> selection)
      implements ConfigRead<List<ConfigEntry>> {
    @Override
    public void validate() {
      requireKindOrNone(kind);
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<List<ConfigEntry>> filter() {
      return READABLE;
    }

    @Override
    public Indexed<List<ConfigEntry>> evaluate(ReadContext context) {
      return ConfigQueries.list(context.snapshot(), context.watches(), kind).map(selection::of);
    }
  }

  /// As in Consul, the empty kind has no entries.
  private static void requireKindOrNone(String kind) {
    if (!kind.isEmpty()) {
      ConfigEntries.requireKind(kind, ErrorKind.REFUSED);
    }
  }

  private static CompletableFuture<Boolean> put(
      Context context, ConfigEntry entry, OptionalLong expectedIndex) {
    Optional<String> problem = ExternalServices.problem(context.snapshot(), entry);
    if (problem.isPresent()) {
      return CompletableFuture.failedFuture(new ApiException(ErrorKind.REFUSED, problem.get()));
    }
    return propose(
        context,
        expectedIndex.isPresent()
            ? new ConfigCommand.CompareAndSet(entry, expectedIndex.getAsLong())
            : new ConfigCommand.Set(entry));
  }

  /// Returns false if the command's index is stale. An error names only services that the caller
  /// may read.
  public static CompletableFuture<Boolean> propose(Context context, ConfigCommand command) {
    Caller caller = context.caller();
    return context
        .propose(command)
        .thenApply(outcome -> {
          if (outcome instanceof ConfigOutcome.Conflict(String message, List<String> services)) {
            boolean readable =
                services.stream()
                    .allMatch(
                        name -> caller.has(Permission.of(Resource.SERVICE, Access.READ, name)));
            throw new ApiException(ErrorKind.REFUSED, readable ? message : HIDDEN_CONFLICT);
          }
          if (outcome instanceof Outcome.Failed failed) {
            throw new ApiException(ErrorKind.REFUSED, failed.message());
          }
          return !(outcome instanceof ConfigOutcome.StaleIndex);
        });
  }
}
