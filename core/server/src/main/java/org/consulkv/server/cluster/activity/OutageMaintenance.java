package org.consulkv.server.cluster.activity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateVersion;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.outage.FairSelection;
import org.consulkv.state.outage.Outage;
import org.consulkv.state.outage.OutageNote;
import org.consulkv.state.outage.Outages;
import org.consulkv.state.outage.Version4;
import org.consulkv.state.radix.WatchSet;

/// The leader's part in outages: deletes obsolete [notes][OutageNote], and protects outages from a
/// flood of the activity log.
///
/// Before [StateVersion#FAIR_ACTIVITY], any caller can evict the rows of others, and would end
/// their outages with them. Eviction starts only in a full log. So once it is half full, the leader
/// stores a copy of each outage, up to a number that is shared fairly. Each round compares the
/// state with the facts, so it does not matter whether an earlier command was lost.
///
/// Threading: thread-safe; one round runs at a time, on any thread.
public final class OutageMaintenance {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /// While a flood could evict rows, or there is more to do.
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);

  private static final int MAX_COPIES = 1000;

  /// The most notes that a round stores, and the most that it deletes.
  private static final int BATCH = 200;

  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final RandomSource random;
  private final PeriodicTask task;

  public OutageMaintenance(
      CommandProposer writes,
      Supplier<Snapshot> state,
      Clock clock,
      Timers timers,
      RandomSource random) {
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    this.random = random;
    task = new PeriodicTask("outage_maintenance", timers, Backoff.EVERY_SECOND, _ -> round());
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.startAfter(SHORT_INTERVAL);
  }

  public void stop() {
    task.stop();
  }

  private CompletableFuture<Duration> round() {
    Snapshot snapshot = state.get().lastExact();
    boolean isUnfair = snapshot.version() < StateVersion.FAIR_ACTIVITY;
    ActivityStatus status = ActivityStatus.of(snapshot, WatchSet.NONE);
    boolean needsCopies = isUnfair && status.bytes() > status.retention().maxBytes() / 2;
    List<OutageNote> notes = OutageNote.all(snapshot);
    List<Command> commands =
        needsCopies || !notes.isEmpty() ? plan(snapshot, notes, needsCopies) : List.of();
    return CompletableFuture.allOf(
            commands.stream().map(writes::proposeAsLeader).toArray(CompletableFuture[]::new))
        .thenApply(_ -> isUnfair || !commands.isEmpty() ? SHORT_INTERVAL : INTERVAL);
  }

  private List<Command> plan(Snapshot snapshot, List<OutageNote> notes, boolean needsCopies) {
    Outages outages = Outages.of(snapshot, clock.now().toEpochMilli());
    Map<Bytes, Outage> uncopied = new LinkedHashMap<>();
    FairSelection.of(outages.present(), MAX_COPIES).forEach(it -> uncopied.put(it.name(), it));

    Set<OutageNote> surplus = new LinkedHashSet<>(outages.obsoleteNotes());
    for (OutageNote note : notes) {
      if (!note.isDismissal()
          && !surplus.contains(note)
          && uncopied.remove(note.outage().name()) == null) {
        surplus.add(note);
      }
    }

    List<Command> commands = new ArrayList<>();
    for (Outage outage :
        FairSelection.of(List.copyOf(uncopied.values()), needsCopies ? BATCH : 0)) {
      commands.add(Version4.put(false, outage, random));
    }
    surplus.stream().limit(BATCH).forEach(note -> commands.add(note.delete()));
    return commands;
  }
}
