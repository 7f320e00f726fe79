package org.consulkv.server.engine.safety;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.QueryTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the state before a restore, and before all keys are deleted. One mistake can cause either,
/// but programs depend on both, so neither is refused, not even if no file can be saved.
///
/// Threading: thread-safe. The executor saves one file at a time.
public final class SafetySnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(SafetySnapshots.class);

  /// The anonymous token and the first management token.
  private static final int INITIAL_TOKENS = 2;

  /// Starts the names of the policies that `-secure` creates, each for one token.
  private static final String SECURE_POLICIES = "secure-";

  private final String server;
  private final Supplier<Snapshot> state;
  private final Executor executor;
  private volatile @Nullable Storage storage;

  /// The operation that is about to destroy data.
  public enum Cause {
    DELETE,
    RESTORE
  }

  /// Keeps the files.
  @FunctionalInterface
  public interface Storage {
    /// Saves the present state, and blocks until it is durable.
    ///
    /// @return the earlier file with which the series began, if there is one, and then the new file
    List<Path> save(Cause cause) throws IOException;
  }

  /// @param server the name of this server
  /// @param executor runs one task at a time, and may block
  public SafetySnapshots(String server, Supplier<Snapshot> state, Executor executor) {
    this.server = server;
    this.state = state;
    this.executor = executor;
  }

  /// Without this call, no file can be saved.
  public void keepIn(Storage files) {
    storage = files;
  }

  /// Saves the state, unless it has nothing that the operation destroys. Call it on the leader,
  /// once its state is current. Never fails.
  public CompletableFuture<SafetySnapshot> before(Cause cause) {
    if (isEmptyFor(cause, state.get())) {
      return CompletableFuture.completedFuture(new SafetySnapshot.Empty());
    }
    Storage files = storage;
    return files == null
        ? CompletableFuture.completedFuture(failed("it has no data directory"))
        : CompletableFuture.supplyAsync(() -> save(cause, files), executor);
  }

  private SafetySnapshot save(Cause cause, Storage files) {
    if (isEmptyFor(cause, state.get())) { // another delete has ended while this one waited
      return new SafetySnapshot.Empty();
    }
    try {
      List<Path> saved = files.save(cause);
      LOG.atWarn()
          .addKeyValue("file", saved.getLast())
          .log("saved a safety snapshot, restore it to undo the following delete or restore");
      return new SafetySnapshot.Saved(
          server, saved.getLast().toString(), saved.size() > 1 ? saved.getFirst().toString() : "");
    } catch (IOException | RuntimeException e) {
      return failed(String.valueOf(e.getMessage()));
    }
  }

  private SafetySnapshot failed(String error) {
    LOG.atWarn()
        .addKeyValue("error", error)
        .log("failed to save a safety snapshot, continuing without one");
    return new SafetySnapshot.Failed(server, error);
  }

  private static boolean isEmptyFor(Cause cause, Snapshot state) {
    return state.reservation() == null
        && !hasRows(state, KvTable.TABLE)
        && (cause == Cause.DELETE || !hasOtherData(state));
  }

  /// Whether it has more than what a new cluster creates by itself.
  private static boolean hasOtherData(Snapshot state) {
    List<String> policies =
        state.rows(AclTables.POLICIES).stream()
            .filter(it -> Policy.builtIn().stream().noneMatch(own -> own.id().equals(it.id())))
            .map(Policy::name)
            .toList();
    return Stream.<Table<?>>of(
                QueryTable.TABLE, ConfigTable.TABLE, AclTables.ROLES, AclTables.AUTH_METHODS)
            .anyMatch(table -> hasRows(state, table))
        || state.rows(CatalogTables.SERVICES).stream().anyMatch(it -> !it.name().equals("consul"))
        || policies.stream().anyMatch(name -> !name.startsWith(SECURE_POLICIES))
        || state.rows(AclTables.TOKENS).count() > INITIAL_TOKENS + policies.size();
  }

  private static boolean hasRows(Snapshot state, Table<?> table) {
    return state.rows(table).next() != null;
  }
}
