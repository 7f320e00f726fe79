package org.consulkv.simulator.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.Timers;

/// The logs of one simulated cluster. It keeps their disks, connects them, and checks that all
/// commits continue one sequence.
///
/// Threading: confined to the simulation's thread.
public final class LogGroup {
  final LogSettings settings;

  private final LogNetwork network;
  private final LogEvent.Listener listener;
  private final Map<String, Disk> disks = new HashMap<>();
  private final Map<String, SimulatedLog<?>> running = new HashMap<>();
  private final List<ObjLongConsumer<Bytes>> commitObservers = new ArrayList<>();

  /// Entries whose proposal has failed, and whose fate is open.
  private final List<Abandoned> abandoned = new ArrayList<>();

  private Duration commandCost = Duration.ZERO;
  private Entry committed = Entry.emptyLog(List.of());
  private long lastTerm;
  private long leaderTerm;
  private String leader = "";

  private record Abandoned(String proposer, Entry entry) {}

  public LogGroup(LogSettings settings, LogNetwork network, LogEvent.Listener listener) {
    this.settings = settings;
    this.network = network;
    this.listener = listener;
  }

  /// Starts or restarts a server, and returns before its log is [SimulatedLog#opened].
  ///
  /// @param initialMembers as in `RatisLogConfig`: the same voters for all servers, or this server
  ///   alone, or none until it is added or [bootstraps][SimulatedLog#bootstrap]. Ignored after a
  ///   restart
  /// @param machine empty
  /// @param timers of the server's process. Their tasks throw the exceptions of `machine`
  public <R> SimulatedLog<R> start(
      String id,
      List<Peer> initialMembers,
      StateMachine<R> machine,
      Clock clock,
      Timers timers,
      RandomSource random) {
    Invariant.check(!running.containsKey(id), "%s is started twice", id);
    Disk disk = disks.computeIfAbsent(id, _ -> new Disk(initialMembers));
    var log = new SimulatedLog<>(new Host(id, this, disk, clock, timers, random), machine);
    running.put(id, log);
    return log;
  }

  /// Sets the time that each server needs to apply one command, which is zero at first. A server
  /// applies one at a time, so this limits the rate of writes.
  public void setCommandCost(Duration cost) {
    commandCost = cost;
  }

  Duration commandCost() {
    return commandCost;
  }

  /// The number of entries that any leader has committed. A server has applied them all when its
  /// [LogStatus#appliedIndex] equals it.
  public long committedEntries() {
    return committed.index + 1;
  }

  /// Passes each command to the observer when it is committed, with the term of its entry. It
  /// starts with those that are committed already.
  public void observeCommits(ObjLongConsumer<Bytes> observer) {
    commitObservers.add(observer);
    report(committed.after(-1), observer);
  }

  private static void report(List<Entry> entries, ObjLongConsumer<Bytes> observer) {
    for (Entry entry : entries) {
      entry.commands.forEach(command -> observer.accept(command, entry.term));
    }
  }

  void stopped(String id) {
    running.remove(id);
  }

  void send(String from, String to, Consumer<SimulatedLog<?>> message) {
    network.send(
        from,
        to,
        () -> {
          SimulatedLog<?> receiver = running.get(to);
          if (receiver != null && receiver.receives(from)) {
            message.accept(receiver);
          }
        });
  }

  void report(String server, LogEvent event) {
    listener.happened(server, event);
  }

  /// Returns a term that no other candidate has or will get.
  long newTerm() {
    return ++lastTerm;
  }

  void elected(String id, long term) {
    if (term > leaderTerm) {
      if (!leader.isEmpty() && !leader.equals(id)) {
        report(id, LogEvent.LEADER_CHANGED);
      }
      leaderTerm = term;
      leader = id;
    }
  }

  void proposed(String id, long term) {
    if (term < leaderTerm) {
      report(id, LogEvent.DEPOSED_LEADER_ACCEPTED_PROPOSAL);
    }
  }

  void abandoned(String id, Entry entry) {
    abandoned.add(new Abandoned(id, entry));
    reportAbandoned();
  }

  void committed(String id, Entry entry) {
    Invariant.check(
        entry.contains(committed) || committed.contains(entry),
        "%s commits %s, which contradicts %s",
        id,
        entry,
        committed);
    if (entry.index > committed.index) {
      if (committed.index >= 0 && !entry.peers.equals(committed.peers)) {
        report(id, LogEvent.MEMBERS_CHANGED);
      }
      commitObservers.forEach(observer -> report(entry.after(committed.index), observer));
      committed = entry;
      reportAbandoned();
    }
  }

  private void reportAbandoned() {
    for (Iterator<Abandoned> open = abandoned.iterator(); open.hasNext(); ) {
      Abandoned next = open.next();
      if (committed.contains(next.entry())) {
        open.remove();
        report(next.proposer(), LogEvent.FAILED_PROPOSAL_COMMITTED);
      } else if (committed.term > next.entry().term) {
        open.remove();
        report(next.proposer(), LogEvent.FAILED_PROPOSAL_LOST);
      }
    }
  }
}
