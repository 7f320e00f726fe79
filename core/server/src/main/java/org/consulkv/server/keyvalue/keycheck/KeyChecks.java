package org.consulkv.server.keyvalue.keycheck;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.CheckSource;
import org.consulkv.server.discovery.checks.LeaderCheck;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Command;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.ValueTargets;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The own checks of keys, for the leader's timers and probes and for the agents that probe.
public final class KeyChecks implements CheckSource {
  public static final KeyChecks SOURCE = new KeyChecks();

  private KeyChecks() {}

  @Override
  public boolean owns(String id) {
    return !id.startsWith(AgentlessCheck.REGISTRATION_PREFIX);
  }

  @Override
  public Stream<LeaderCheck> ttlChecks(Snapshot state, long changedAfter, WatchSet watches) {
    return state.everything(BindingTables.TTL_CHECK, watches).stream(changedAfter)
        .filter(bound -> bound.index() > changedAfter)
        .map(KeyChecks::of);
  }

  @Override
  public Stream<Assignment> probes(Snapshot state, String from, WatchSet watches) {
    return probesOf(OwnCheck.SERVERS, state, from, watches, _ -> true);
  }

  @Override
  public Optional<LeaderCheck> probe(Snapshot state, String id) {
    return probeOf(OwnCheck.SERVERS, state, id);
  }

  /// As [#probes], for any node.
  ///
  /// @param named whether an assignment has the name of its key
  static Stream<Assignment> probesOf(
      String node, Snapshot state, String from, WatchSet watches, Predicate<Key> named) {
    TreeScan<BoundKey> rows = state.prefix(BindingTables.OWN_CHECK, Index.nameKey(node), watches);
    rows.skipTo(Index.nameKey(node, from));
    return rows.stream()
        .filter(row -> !row.hasTtlCheck())
        .map(row ->
            new Assignment(
                row.ownId(),
                of(row).definition().type(),
                ValueTargets.definition(state, row),
                named.test(row.key()) ? KeyHealthLog.nameOf(row.key()) : ""));
  }

  /// As [#probe], for any node.
  static Optional<LeaderCheck> probeOf(String node, Snapshot state, String id) {
    return state
        .first(BindingTables.OWN_CHECK, new NodeScopedId(node, id), WatchSet.NONE)
        .filter(row -> !row.hasTtlCheck())
        .map(KeyChecks::of);
  }

  /// @param bound a key whose own check is not suspended
  static LeaderCheck of(BoundKey bound) {
    return new OfKey(bound, Objects.requireNonNull(bound.binding().own()));
  }

  /// As [LeaderCheck#presenceIndex].
  static long presenceIndex(StateView state, Key key) {
    return state
        .first(BindingTables.OUTPUT_ID, key, WatchSet.NONE)
        .map(BindingTables.OwnOutput::index)
        .orElse(0L);
  }

  private record OfKey(BoundKey bound, OwnCheck definition) implements LeaderCheck {
    @Override
    public String id() {
      return bound.ownId();
    }

    @Override
    public boolean existsIn(StateView state) {
      return state
          .first(BindingTables.ID, bound.key(), WatchSet.NONE)
          .filter(row -> row.ownId().equals(id()))
          .isPresent();
    }

    @Override
    public Optional<CheckResult> storedResult(StateView state) {
      return state
          .first(BindingTables.STATUS_ID, bound.key(), WatchSet.NONE)
          .filter(BindingTables.OwnStatus::reported)
          .map(row -> new CheckResult(id(), row.history().status(), storedOutput(state)));
    }

    private String storedOutput(StateView state) {
      return state
          .first(BindingTables.OUTPUT_ID, bound.key(), WatchSet.NONE)
          .map(BindingTables.OwnOutput::output)
          .orElse("");
    }

    @Override
    public String storedPresence(StateView state) {
      return state
          .first(BindingTables.OUTPUT_ID, bound.key(), WatchSet.NONE)
          .map(BindingTables.OwnOutput::presence)
          .orElse("");
    }

    @Override
    public long presenceIndex(StateView state) {
      return KeyChecks.presenceIndex(state, bound.key());
    }

    @Override
    public String statusFor(CheckResult result) {
      return result.statusFor(bound);
    }

    @Override
    public Reporter reporter() {
      return new OfNode(definition.node());
    }

    @Override
    public void expired(ServerObserver observer) {
      observer.started(ServerObserver.Operation.EXPIRE_KEY_CHECK).run();
    }
  }

  private record OfNode(String node) implements LeaderCheck.Reporter {
    @Override
    public Command report(List<CheckResult> results, String presence) {
      return new ExtendedKvCommand.Report(node, results, presence);
    }
  }
}
