package org.consulkv.server.discovery.agentless;

import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.server.discovery.checks.Assignment;
import org.consulkv.server.discovery.checks.CheckSource;
import org.consulkv.server.discovery.checks.LeaderCheck;
import org.consulkv.server.engine.settings.ServerObserver;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.ImplicitCheck;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;

/// The checks of agentless instances, for the leader's timers and probes.
public final class AgentlessChecks implements CheckSource {
  public static final AgentlessChecks SOURCE = new AgentlessChecks();

  private static final LeaderCheck.Reporter REPORTER = AgentlessCommand.Report::new;

  private AgentlessChecks() {}

  @Override
  public boolean owns(String id) {
    return id.startsWith(AgentlessCheck.REGISTRATION_PREFIX);
  }

  @Override
  public Stream<LeaderCheck> ttlChecks(Snapshot state, long changedAfter, WatchSet watches) {
    return state.everything(AgentlessCheck.TTL, watches).stream(changedAfter)
        .filter(row -> row.index() > changedAfter)
        .map(AgentlessChecks::of);
  }

  @Override
  public Stream<Assignment> probes(Snapshot state, String from, WatchSet watches) {
    TreeScan<AgentlessCheck> rows = state.everything(AgentlessCheck.PROBED, watches);
    rows.skipTo(Index.nameKey(AgentlessCheck.idOf(from)));
    return rows.stream()
        .map(row -> {
          OwnCheck own = row.definition().own();
          return new Assignment(row.registration(), own.type(), own.definition(), "");
        });
  }

  @Override
  public Optional<LeaderCheck> probe(Snapshot state, String id) {
    return AgentlessCheck.find(state, id)
        .filter(row -> row.definition().isProbed())
        .map(AgentlessChecks::of);
  }

  static LeaderCheck of(AgentlessCheck row) {
    return new OfInstance(row, row.registration());
  }

  private record OfInstance(AgentlessCheck row, String id) implements LeaderCheck {
    @Override
    public OwnCheck definition() {
      return row.definition().own();
    }

    @Override
    public boolean existsIn(StateView state) {
      return current(state).flatMap(it -> it.row(state)).isPresent();
    }

    private Optional<AgentlessCheck> current(StateView state) {
      return state
          .first(AgentlessCheck.ID, row.id(), WatchSet.NONE)
          .filter(it -> it.registeredIndex() == row.registeredIndex());
    }

    @Override
    public Optional<CheckResult> storedResult(StateView state) {
      return current(state)
          .filter(AgentlessCheck::reported)
          .flatMap(it -> it.row(state))
          .map(check -> new CheckResult(id, check.status(), check.output()));
    }

    @Override
    public String storedPresence(StateView state) {
      return current(state).map(AgentlessCheck::presence).orElse("");
    }

    @Override
    public long presenceIndex(StateView state) {
      return current(state).map(AgentlessCheck::index).orElse(0L);
    }

    @Override
    public String statusFor(CheckResult result) {
      return row.statusFor(result);
    }

    @Override
    public String expiredOutput(String lastOutput) {
      return ImplicitCheck.hasId(row.id())
          ? ImplicitCheck.UNCHECKED
          : LeaderCheck.super.expiredOutput(lastOutput);
    }

    @Override
    public Reporter reporter() {
      return REPORTER;
    }

    @Override
    public void expired(ServerObserver observer) {
      // AgentlessLog reports it, like every other change of the status.
    }
  }
}
