package org.consulkv.state.health;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.health.KeyHealth.CheckState;
import org.consulkv.state.health.KeyHealth.Role;
import org.consulkv.state.health.KeyHealthReport.CheckReport;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.BindingTables.OwnOutput;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Adds the health of keys to one evaluation of a query. It watches only what the query has asked
/// for, and only that counts for the [#index]: new output does not wake a query for statuses, and
/// nothing wakes one that has not asked at all.
///
/// Threading: confined to one thread.
public final class HealthQuery {
  private final StateView view;
  private final WatchSet watches;

  /// Null if keys are watched one by one.
  private final @Nullable Key prefix;

  private final Map<CheckState, CheckReport> catalogChecks = new HashMap<>();
  private @Nullable KeyHealthReader reader;
  private boolean readStatuses;
  private boolean readOutputs;

  private HealthQuery(StateView view, WatchSet watches, @Nullable Key prefix) {
    this.view = view;
    this.watches = watches;
    this.prefix = prefix;
  }

  /// For a few keys.
  public static HealthQuery of(StateView view, WatchSet watches) {
    return new HealthQuery(view, watches, null);
  }

  /// For keys with this prefix.
  public static HealthQuery under(StateView view, WatchSet watches, Key prefix) {
    return new HealthQuery(view, watches, prefix);
  }

  public KeyHealth health(Key key) {
    return binding(key).map(reader()::health).orElse(KeyHealth.UNCHECKED);
  }

  /// Whether the key is critical although none of its checks has failed.
  public boolean isStarting(Key key) {
    return binding(key).filter(bound -> isStarting(bound, reader().health(bound))).isPresent();
  }

  private boolean isStarting(BoundKey bound, KeyHealth health) {
    if (!health.status().equals(Check.CRITICAL)) {
      return false;
    }
    watchOutputs(); // only the output shows the end of a grace period
    var _ = view.first(BindingTables.OUTPUT_ID, bound.key(), keyWatches());
    return health.checks().stream()
        .filter(check -> check.status().equals(Check.CRITICAL))
        .allMatch(check -> KeyHealthReader.isStarting(view, bound, check));
  }

  /// Empty for a key without checks.
  public Optional<KeyHealthReport> report(Key key) {
    return binding(key).map(this::report);
  }

  /// An index that rises whenever something changes that was read so far; 0 if nothing was read.
  public long index() {
    if (!readStatuses) {
      return reader == null ? 0 : view.lastIndex(BindingTables.BINDINGS);
    }
    long outputs =
        Math.max(view.lastIndex(BindingTables.OUTPUTS), view.lastIndex(CatalogTables.CHECKS));
    return Math.max(KeyHealthReader.index(view), readOutputs ? outputs : 0);
  }

  private KeyHealthReader reader() {
    if (reader == null) {
      reader =
          prefix == null
              ? KeyHealthReader.of(view, watches)
              : KeyHealthReader.under(view, watches, prefix);
    }
    return reader;
  }

  private WatchSet keyWatches() {
    return prefix == null ? watches : WatchSet.NONE;
  }

  private Optional<BoundKey> binding(Key key) {
    var _ = reader(); // also watches for a first binding
    Optional<BoundKey> bound = view.first(BindingTables.ID, key, keyWatches());
    readStatuses |= bound.isPresent();
    return bound;
  }

  private void watchOutputs() {
    if (!readOutputs && prefix != null) {
      var _ = view.prefix(BindingTables.OUTPUT_ID, prefix.encoded(), watches);
    }
    readOutputs = true;
  }

  private KeyHealthReport report(BoundKey bound) {
    watchOutputs();
    KeyHealth health = reader().health(bound);
    OwnCheck own = bound.binding().own();
    List<CheckReport> checks =
        health.checks().stream()
            .map(check ->
                own != null && check.role() == Role.OWN
                    ? ownCheck(bound.key(), own, check)
                    : check.missing()
                        ? missing(bound.binding(), check)
                        : catalogChecks.computeIfAbsent(check, this::catalogCheck))
            .toList();
    return KeyHealthReport.of(health, isStarting(bound, health), checks);
  }

  private CheckReport ownCheck(Key key, OwnCheck own, CheckState state) {
    String output =
        view.first(BindingTables.OUTPUT_ID, key, keyWatches())
            .map(OwnOutput::output)
            .orElse(state.missing() ? "The check has no result yet" : "");
    String target = SecretUrls.withoutCredentials(own.target());
    return new CheckReport(state, "", own.type(), target, own.definition(), output);
  }

  private CheckReport catalogCheck(CheckState state) {
    var id = new NodeScopedId(state.node(), state.id());
    return view.first(CatalogTables.CHECK_ID, id, watches)
        .map(Check::withoutSecrets)
        .map(check ->
            new CheckReport(
                state, check.serviceName(), check.type(), "", Bytes.EMPTY, check.output()))
        .orElseGet(() -> missing(Binding.NONE, state));
  }

  /// The ID of a missing check usually names its service, so it is as secret as the check.
  private static CheckReport missing(Binding binding, CheckState state) {
    boolean isNode = state.id().isEmpty();
    String service = isNode ? "" : null;
    for (Binding.CheckRef ref : binding.checks()) {
      if (ref.node().equals(state.node()) && ref.id().equals(state.id())) {
        service = ref.onlyService();
      }
    }
    String output = "The " + (isNode ? "node" : "check") + " is not in the catalog";
    return new CheckReport(state, service, "", "", Bytes.EMPTY, output);
  }
}
