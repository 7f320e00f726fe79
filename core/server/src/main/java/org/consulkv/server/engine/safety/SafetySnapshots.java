package org.consulkv.server.engine.safety;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.history.DeletionSize;
import org.consulkv.state.history.HistoryTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.restore.UploadTable;
import org.consulkv.state.session.SessionTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the state before a restore, and before a write that deletes all keys, or that deletes or
/// replaces more than the history is sure to keep. It saves nothing if there is nothing to lose, or
/// if the last file has that state.
///
/// If no file can be saved, the operation fails only for a caller that requires the undo. Consul's
/// clients cannot be asked, and a delete is the cure for a full disk. A server without a data
/// directory never refuses, because none of its data is meant to last.
///
/// Threading: thread-safe. The executor saves one file at a time.
public final class SafetySnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(SafetySnapshots.class);

  /// The anonymous token and the first management token.
  private static final int INITIAL_TOKENS = 2;

  /// Starts the names of the policies that `-secure` creates, each for one token.
  private static final String SECURE_POLICIES = "secure-";

  /// A smaller delete gets no file even without a history, because programs delete folders often.
  private static final long LARGE_DELETE_BYTES = 1 << 20;

  /// Tables that change by themselves, or with the start of a restore.
  private static final List<Table<?>> VOLATILE_TABLES =
      List.of(
          UploadTable.TABLE,
          CoordinateTable.TABLE,
          ExpiryTables.CLOCK,
          Activity.TABLE,
          ActivityStatus.TABLE);

  private final String server;
  private final Supplier<Snapshot> state;
  private final Executor executor;
  private volatile @Nullable Storage storage;

  /// Null until a file was saved. Confined to the executor.
  private @Nullable Latest latest;

  /// @param versions those of the tables, taken before the file was saved
  private record Latest(Path file, List<Object> versions) {}

  /// The operation that is about to destroy data.
  public enum Cause {
    DELETE,
    RESTORE
  }

  /// Keeps the files.
  public interface Storage {
    /// Saves the present state, and blocks until it is durable.
    ///
    /// @param usesReserve whether it may use the half of the budget that is kept for restores and
    ///   for callers that may write all keys
    Path save(Cause cause, boolean usesReserve) throws IOException;

    /// Starts the lifetime of a file again. Returns false if it is gone.
    boolean renew(Path file);

    /// The number of files.
    int count() throws IOException;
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

  /// Whether deleting the keys with these prefixes needs [#before].
  public static boolean isNeededToDelete(List<Key> prefixes, Snapshot state) {
    if (prefixes.isEmpty()) {
      return false;
    }
    Snapshot exact = state.lastExact();
    return prefixes.stream().anyMatch(prefix -> prefix.encoded().isEmpty())
        || DeletionSize.exceeds(exact, prefixes, limit(exact));
  }

  /// Whether deleting or replacing these entries of a state needs [#before].
  public static boolean isNeededToReplace(Stream<KvEntry> entries, Snapshot exact) {
    return DeletionSize.exceeds(entries, limit(exact));
  }

  private static long limit(Snapshot exact) {
    return Math.max(LARGE_DELETE_BYTES, DeletionSize.alwaysRetained(exact));
  }

  /// Saves the state, unless it has nothing that the operation destroys. Call it on the leader,
  /// once its state is current.
  ///
  /// @param requiresUndo whether to fail with [ErrorKind#NO_UNDO] if no file can be saved
  public CompletableFuture<SafetySnapshot> before(
      Cause cause, Caller caller, boolean requiresUndo) {
    if (isEmptyFor(cause, state.get())) {
      return CompletableFuture.completedFuture(new SafetySnapshot.Empty());
    }
    boolean usesReserve =
        cause == Cause.RESTORE || caller.has(Permission.under(Access.WRITE, Key.of("")));
    Storage files = storage;
    return files == null
        ? CompletableFuture.completedFuture(failed("it has no data directory"))
        : CompletableFuture.supplyAsync(
            () -> save(cause, files, usesReserve, requiresUndo), executor);
  }

  private SafetySnapshot save(
      Cause cause, Storage files, boolean usesReserve, boolean requiresUndo) {
    if (isEmptyFor(cause, state.get())) { // another delete has ended while this one waited
      return new SafetySnapshot.Empty();
    }
    try {
      List<Object> versions = versions(state.get());
      if (latest == null || !latest.versions().equals(versions) || !files.renew(latest.file())) {
        latest = new Latest(files.save(cause, usesReserve), versions);
      }
      LOG.atWarn()
          .addKeyValue("file", latest.file())
          .log("saved a safety snapshot, restore it to undo the following delete or restore");
      return new SafetySnapshot.Saved(server, latest.file().toString(), files.count() - 1);
    } catch (IOException | RuntimeException e) {
      if (requiresUndo) {
        throw new ApiException(
            ErrorKind.CONFLICT,
            ErrorKind.NO_UNDO,
            "nothing was changed, because server "
                + server
                + " cannot save the safety snapshot that would undo it: "
                + e.getMessage());
      }
      return failed(String.valueOf(e.getMessage()));
    }
  }

  private static List<Object> versions(Snapshot state) {
    return state.schema().tables().stream()
        .filter(table -> !VOLATILE_TABLES.contains(table))
        .map(state::version)
        .toList();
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
        && (cause == Cause.DELETE || !(hasOtherData(state) || hasRegistrations(state)));
  }

  /// Whether the catalog has more than the agents, which register themselves again.
  private static boolean hasRegistrations(Snapshot state) {
    return state.rows(CatalogTables.CHECKS).stream()
            .anyMatch(check -> !check.id().equals(Check.SERF_HEALTH))
        || state.rows(CatalogTables.NODES).count() > state.rows(CatalogTables.CHECKS).count()
        || state.rows(CatalogTables.SERVICES).stream().anyMatch(it -> !it.name().equals("consul"));
  }

  /// Whether it has more than what a new cluster creates by itself.
  private static boolean hasOtherData(Snapshot state) {
    List<String> policies =
        state.rows(AclTables.POLICIES).stream()
            .filter(it -> Policy.builtIn().stream().noneMatch(own -> own.id().equals(it.id())))
            .map(Policy::name)
            .toList();
    return Stream.<Table<?>>of(
                HistoryTables.CHANGES,
                SessionTable.TABLE,
                QueryTable.TABLE,
                ConfigTable.TABLE,
                AclTables.ROLES,
                AclTables.AUTH_METHODS)
            .anyMatch(table -> hasRows(state, table))
        || policies.stream().anyMatch(name -> !name.startsWith(SECURE_POLICIES))
        || state.rows(AclTables.TOKENS).count() > INITIAL_TOKENS + policies.size();
  }

  private static boolean hasRows(Snapshot state, Table<?> table) {
    return state.rows(table).next() != null;
  }
}
