package org.consulkv.server.discovery.unwritten;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.peer.FailureGossip;
import org.consulkv.server.engine.peer.FailureGossip.Announcement;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes checks critical for agents that answer gossip but cannot write, as behind a closed server
/// port or after the deletion of their tokens. Their dead instances would otherwise stay listed.
///
/// Such an agent has a gossip tag. A tag may be minutes old, so it proves nothing: it only makes
/// the leader start an _inquiry_, which asks the agent for its present [FailureIds], page by page.
/// An inquiry is repeated if it got no answer, if the tag changes, or if a row of the node is
/// written again without a failure, as by a delayed write of the agent.
///
/// **No old failure unlists a living instance.** The leader writes a failure only if the agent has
/// named it within [FailureIds#ANSWER_TIMEOUT], and the check has not changed since the query. The
/// agent may still recover in those seconds, and find nothing to change in the catalog. So it
/// compares the catalog again when its answer has expired.
///
/// A new leader needs nothing from the former one. It first waits for [#LEADER_DELAY], in which the
/// agents that only lacked a leader write their results themselves.
///
/// Threading: guarded by its own lock. Each inquiry blocks a virtual thread, without the lock.
public final class UnwrittenFailures {
  private static final Logger LOG = LoggerFactory.getLogger(UnwrittenFailures.class);

  /// How long a server leads before its first inquiry. It starts again after a restore.
  public static final Duration LEADER_DELAY = Duration.ofSeconds(30);

  private static final Duration ROUND = Duration.ofSeconds(1);

  /// Limits concurrent inquiries, because gossip carries each query to all members.
  private static final int MAX_INQUIRIES = 32;

  /// Ends an inquiry whose member keeps answering with full pages.
  private static final int MAX_PAGES = 1024;

  private final FailureGossip gossip;
  private final CommandProposer writes;
  private final Supplier<Snapshot> state;
  private final Clock clock;
  private final Executor blocking;
  private final PeriodicTask task;

  /// The last inquiry of each member that has the tag, by its name.
  private final Map<String, Inquiry> inquiries = new HashMap<>();

  private long started;

  private enum Phase {
    RUNNING,
    FAILED,
    COMPLETE
  }

  private static final class Inquiry {
    final Announcement member;

    /// The index of the state at its start.
    final long index;

    /// Orders the inquiries by their start.
    final long number;

    volatile Phase phase = Phase.RUNNING;

    Inquiry(Announcement member, long index, long number) {
      this.member = member;
      this.index = index;
      this.number = number;
    }
  }

  public UnwrittenFailures(
      FailureGossip gossip,
      CommandProposer writes,
      Supplier<Snapshot> state,
      Clock clock,
      Timers timers,
      Executor blocking) {
    this.gossip = gossip;
    this.writes = writes;
    this.state = state;
    this.clock = clock;
    this.blocking = blocking;
    task = new PeriodicTask("unwritten_failures", timers, Backoff.fixed(ROUND), this::round);
  }

  /// Starts when this server becomes the leader.
  public void start() {
    task.startAfter(LEADER_DELAY);
  }

  /// Stops, and ignores the answers that are on their way.
  public synchronized void stop() {
    task.stop();
    inquiries.clear();
  }

  private CompletableFuture<Duration> round(PeriodicTask.Round round) {
    for (Inquiry inquiry : newInquiries(round, gossip.announcements())) {
      blocking.execute(() -> run(inquiry));
    }
    return CompletableFuture.completedFuture(ROUND);
  }

  /// Asks members round-robin, so that unresponsive ones do not delay the others for long.
  private synchronized List<Inquiry> newInquiries(
      PeriodicTask.Round round, List<Announcement> members) {
    if (!round.isCurrent()) {
      return List.of();
    }
    var names = members.stream().map(Announcement::name).collect(Collectors.toSet());
    inquiries
        .values()
        .removeIf(it -> it.phase != Phase.RUNNING && !names.contains(it.member.name()));
    long running = inquiries.values().stream().filter(it -> it.phase == Phase.RUNNING).count();
    Snapshot now = state.get();
    List<Inquiry> due =
        members.stream()
            .sorted(Comparator.comparingLong(it -> last(it).map(last -> last.number).orElse(0L)))
            .filter(member -> isDue(member, now))
            .limit(MAX_INQUIRIES - running)
            .map(member -> new Inquiry(member, now.index(), started + 1))
            .toList();
    started++;
    due.forEach(inquiry -> inquiries.put(inquiry.member.name(), inquiry));
    return due;
  }

  private Optional<Inquiry> last(Announcement member) {
    return Optional.ofNullable(inquiries.get(member.name()));
  }

  private boolean isDue(Announcement member, Snapshot now) {
    if (last(member).filter(it -> it.phase == Phase.RUNNING).isPresent()) {
      return false;
    }
    long coveredIndex =
        last(member)
            .filter(it -> it.phase == Phase.COMPLETE && it.member.equals(member))
            .map(it -> it.index)
            .orElse(0L);
    return NodeChecks.of(now, member).lastIndex() > coveredIndex;
  }

  private synchronized boolean isCurrent(Inquiry inquiry) {
    return inquiry.equals(inquiries.get(inquiry.member.name()));
  }

  private void run(Inquiry inquiry) {
    Phase end = Phase.FAILED;
    try {
      end = readPages(inquiry);
    } catch (CompletionException e) {
      LOG.atWarn()
          .addKeyValue("node", inquiry.member.name())
          .addKeyValue("error", LogErrors.translate(e).getMessage())
          .log("failed to store the failures that an agent reports in gossip, will retry");
    } finally {
      inquiry.phase = end;
    }
  }

  private Phase readPages(Inquiry inquiry) {
    OptionalLong next = OptionalLong.of(Long.MIN_VALUE);
    for (int pages = 0; next.isPresent() && pages < MAX_PAGES; pages++) {
      long lowestId = next.getAsLong();
      long askedNanos = clock.nanos();
      Optional<Bytes> answer =
          gossip
              .ask(inquiry.member.name(), FailureIds.query(lowestId), FailureIds.ANSWER_TIMEOUT)
              .join();
      if (answer.isEmpty()) {
        return Phase.FAILED;
      }
      NavigableSet<Long> ids = FailureIds.page(answer.get());
      List<Command> commands = NodeChecks.of(state.get(), inquiry.member).fail(ids, inquiry.index);
      // The timeout of the query does not cover a pause of this server.
      if (!isCurrent(inquiry) || clock.nanos() - askedNanos > FailureIds.ANSWER_TIMEOUT.toNanos()) {
        return Phase.FAILED;
      }
      write(inquiry.member.name(), commands);
      next = FailureIds.next(ids, lowestId);
    }
    return Phase.COMPLETE;
  }

  /// A check-and-set that fails needs no handling: the newer row causes another inquiry.
  private void write(String node, List<Command> commands) {
    if (!commands.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("node", node)
          .log("agent cannot write and reports failures in gossip, storing them");
      CompletableFuture.allOf(
              commands.stream().map(writes::proposeAsLeader).toArray(CompletableFuture[]::new))
          .join();
    }
  }
}
