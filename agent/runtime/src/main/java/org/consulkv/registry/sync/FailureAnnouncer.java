package org.consulkv.registry.sync;

import java.time.Duration;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.server.discovery.unwritten.FailureIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports through gossip the failures that this agent cannot write, whatever prevents that. The
/// leader's side is `UnwrittenFailures`.
///
/// A failure that is unwritten in two consecutive rounds is _announced_. The agent's gossip tag
/// gets a new value for each round that announces further failures, and is removed when none is
/// left. So an agent that can write has no tag, and a tag changes at most once in a round.
///
/// The leader then asks for the failures. An answer is always computed from the present results, so
/// an old tag has no effect. But a check may recover while the answer is on its way, and the leader
/// may store the failure after the agent has found the catalog correct. So the next two rounds
/// start a full sync. By the second one, the leader has used the answer or ignores it.
///
/// Threading: guarded by its own lock.
public final class FailureAnnouncer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.anti_entropy");

  private static final Duration ROUND = FailureIds.ANSWER_TIMEOUT;
  private static final int SYNCS_AFTER_ANSWER = 2;

  private final Supplier<LongStream> unwritten;
  private final Consumer<String> setTag;
  private final Runnable syncAll;
  private final RandomSource randomSource;
  private final PeriodicTask task;

  /// The failures that were unwritten in the last round.
  private Set<Long> previous = Set.of();

  private Set<Long> announced = new HashSet<>();
  private String tag = "";
  private int syncsDue;

  /// @param unwritten returns the [FailureIds] of the failures that the servers may lack
  /// @param setTag sets the gossip tag; an empty one removes it
  /// @param syncAll writes whatever differs between this agent and the servers
  public FailureAnnouncer(
      Supplier<LongStream> unwritten,
      Consumer<String> setTag,
      Runnable syncAll,
      Timers timers,
      RandomSource randomSource) {
    this.unwritten = unwritten;
    this.setTag = setTag;
    this.syncAll = syncAll;
    this.randomSource = randomSource;
    task = PeriodicTask.every("failure_announcer", timers, ROUND, this::round);
  }

  public void start() {
    task.startAfter(ROUND);
  }

  private void round() {
    if (takeSync()) {
      syncAll.run();
    }
    announce();
  }

  private synchronized boolean takeSync() {
    boolean due = syncsDue > 0;
    syncsDue = Math.max(0, syncsDue - 1);
    return due;
  }

  private synchronized void announce() {
    Set<Long> present = present();
    Set<Long> lasting = new HashSet<>(present);
    lasting.retainAll(previous);
    previous = present;
    if (!announced.containsAll(lasting)) {
      if (tag.isEmpty()) {
        LOG.atWarn()
            .addKeyValue("count", lasting.size())
            .log("cannot write failed checks to the servers, reporting them in gossip");
      }
      // Random, so that it also differs from the tags of an earlier process.
      changeTag(Long.toHexString(randomSource.below(1L << 32)));
    } else if (lasting.isEmpty() && !tag.isEmpty()) {
      changeTag("");
    }
    announced = lasting;
  }

  private void changeTag(String changed) {
    setTag.accept(changed);
    tag = changed;
  }

  /// Returns the answer to a query of the leader.
  public synchronized Bytes answer(Bytes query) {
    if (!task.isStarted()) {
      return Bytes.EMPTY;
    }
    NavigableSet<Long> present = present();
    // The leader does not learn of those that have ended. If one returns, it needs a new tag.
    announced.retainAll(present);
    Bytes answer = FailureIds.answer(query, present);
    if (!answer.isEmpty()) {
      syncsDue = SYNCS_AFTER_ANSWER;
    }
    return answer;
  }

  private NavigableSet<Long> present() {
    return unwritten.get().collect(TreeSet::new, TreeSet::add, TreeSet::addAll);
  }

  /// Stops. Later answers name no failure.
  @Override
  public void close() {
    task.close();
  }
}
