package org.consulkv.state.configentry;

import static org.consulkv.state.configentry.ConfigEntry.INGRESS_GATEWAY;
import static org.consulkv.state.configentry.ConfigEntry.PROXY_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_RESOLVER;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_ROUTER;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_SPLITTER;

import java.util.List;
import java.util.Optional;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateView;
import org.consulkv.state.Transaction;
import org.consulkv.state.configentry.ConfigCommand.CompareAndSet;
import org.consulkv.state.configentry.ConfigCommand.Delete;
import org.consulkv.state.configentry.ConfigCommand.Set;
import org.consulkv.state.configentry.ConfigOutcome.Conflict;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Applies commands on configuration entries: the only code that changes them.
public final class ConfigApply {
  /// Validating a change may visit this many rows, and [#ROWS_PER_ENTRY] more for each stored
  /// entry. Each chain is checked separately, so long or dense ones would take quadratic time.
  private static final long BASE_ROWS = 250_000;

  private static final long ROWS_PER_ENTRY = 100;

  /// Deletions may take longer, so that entries can always be simplified.
  private static final long DELETION_FACTOR = 16;

  private ConfigApply() {}

  public static Outcome apply(Transaction txn, ConfigCommand command) {
    return switch (command) {
      case Set set -> put(txn, set.entry());
      case CompareAndSet cas when modifyIndex(txn, cas.entry().key()) != cas.expectedIndex() ->
          new ConfigOutcome.StaleIndex();
      case CompareAndSet cas -> put(txn, cas.entry());
      case ConfigCommand.CompareAndDelete cas -> {
        var key = new ConfigEntry.Key(cas.kind(), cas.name());
        yield modifyIndex(txn, key) == cas.expectedIndex()
            ? delete(txn, key)
            : new ConfigOutcome.StaleIndex();
      }
      case ConfigCommand.Replicate changes -> replicate(txn, changes);
      case Delete delete -> delete(txn, new ConfigEntry.Key(delete.kind(), delete.name()));
    };
  }

  private static long modifyIndex(Transaction txn, ConfigEntry.Key key) {
    return txn.first(ConfigTable.ID, key).map(ConfigEntry::modifyIndex).orElse(0L);
  }

  /// An identical entry keeps its indexes, and no watch fires.
  private static Outcome put(Transaction txn, ConfigEntry entry) {
    Optional<ConfigEntry> before = txn.first(ConfigTable.ID, entry.key());
    if (before.isPresent() && before.get().data().equals(entry.data())) {
      return new ConfigOutcome.Stored();
    }
    Optional<Conflict> conflict = validate(txn, entry.key(), entry);
    if (conflict.isPresent()) {
      return conflict.get();
    }
    store(txn, entry);
    return new ConfigOutcome.Stored();
  }

  private static void store(Transaction txn, ConfigEntry entry) {
    long created =
        txn.first(ConfigTable.ID, entry.key()).map(ConfigEntry::createIndex).orElse(txn.index());
    txn.put(ConfigTable.TABLE, entry.withIndexes(created, txn.index()));
  }

  private static Outcome replicate(Transaction txn, ConfigCommand.Replicate changes) {
    changes.written().forEach(entry -> store(txn, entry));
    for (Delete delete : changes.deleted()) {
      txn.first(ConfigTable.ID, new ConfigEntry.Key(delete.kind(), delete.name()))
          .ifPresent(entry -> txn.remove(ConfigTable.TABLE, entry));
    }
    return new ConfigOutcome.Stored();
  }

  private static Outcome delete(Transaction txn, ConfigEntry.Key key) {
    Optional<ConfigEntry> entry = txn.first(ConfigTable.ID, key);
    if (entry.isPresent()) {
      Optional<Conflict> conflict = validate(txn, key, null);
      if (conflict.isPresent()) {
        return conflict.get();
      }
      txn.remove(ConfigTable.TABLE, entry.get());
    }
    return new ConfigOutcome.Deleted();
  }

  /// Checks a change against the other entries.
  ///
  /// @param after the entry after the change; null if it is removed
  /// @return empty if the change is valid
  private static Optional<Conflict> validate(
      StateView view, ConfigEntry.Key key, @Nullable ConfigEntry after) {
    long rows = BASE_ROWS + ROWS_PER_ENTRY * view.rows(ConfigTable.TABLE).count();
    var meter = new RowMeter(after == null ? DELETION_FACTOR * rows : rows);
    try {
      return validate(
          new ConfigLookup(view.frozen().metered(meter), WatchSet.NONE, key, after), key);
    } catch (RowMeter.Exceeded e) {
      return Optional.of(
          new Conflict("discovery chains have too many routes, splits and redirects", List.of()));
    }
  }

  private static Optional<Conflict> validate(ConfigLookup entries, ConfigEntry.Key key) {
    return switch (key.kind()) {
      case SERVICE_DEFAULTS, PROXY_DEFAULTS ->
          new ServiceChainValidator(entries)
              .validate(key.name())
              .or(new GatewayProtocolValidator(entries)::validate);
      case SERVICE_ROUTER, SERVICE_SPLITTER, SERVICE_RESOLVER ->
          new ServiceChainValidator(entries).validate(key.name());
      case INGRESS_GATEWAY -> new GatewayProtocolValidator(entries).validate();
      default -> Optional.empty();
    };
  }
}
