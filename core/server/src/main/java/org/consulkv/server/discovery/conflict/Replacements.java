package org.consulkv.server.discovery.conflict;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Clock;
import org.consulkv.state.agentless.AgentlessNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs [Replacement]s, and remembers the IDs that are replaced again and again.
///
/// One replacement is normal: a program has restarted at another address before its check failed. A
/// second one within [#WINDOW] makes the ID contested, until a whole window passes without one.
///
/// Both kinds have their own bounded map, so a rolling restart of many instances cannot evict a
/// contested ID. Each map forgets its least recently replaced ID first.
///
/// Threading: guarded by its own lock.
public final class Replacements {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  static final Duration WINDOW = Duration.ofMinutes(10);
  static final int MAX_SINGLE = 1024;
  static final int MAX_CONTESTED = 100;

  /// So many replacements of a contested ID are logged, and then one per [#LOG_INTERVAL].
  static final int ALWAYS_LOGGED = 5;

  static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /// The replacements of one ID, each within [#WINDOW] of the one before.
  ///
  /// @param lastNanos the time of `last`
  public record Series(Replacement last, long count, long lastNanos, long loggedNanos) {}

  private record Key(FoldedName node, FoldedName id) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return OrderedKey.compare(this, other);
    }
  }

  private final Clock clock;
  private final Consumer<Series> log;
  private final SequencedMap<Key, Series> single = new LinkedHashMap<>();
  private final SequencedMap<Key, Series> contested = new LinkedHashMap<>();

  Replacements(Clock clock, Consumer<Series> log) {
    this.clock = clock;
    this.log = log;
  }

  /// For the local registrations of an agent.
  public static Replacements ofAgent(Clock clock) {
    return new Replacements(clock, Replacements::log);
  }

  /// For the catalog. It logs only agentless instances, because agents log their own.
  static Replacements ofLeader(Clock clock) {
    return new Replacements(
        clock,
        series -> {
          if (AgentlessNode.hasName(series.last().node())) {
            log(series);
          }
        });
  }

  /// Records a replacement that has taken effect.
  public synchronized void add(Replacement replacement) {
    long now = clock.nanos();
    var key = new Key(FoldedName.of(replacement.node()), FoldedName.of(replacement.id()));
    Series before = contested.containsKey(key) ? contested.remove(key) : single.remove(key);
    Series series;
    if (before == null || hasEnded(before, now)) {
      series = new Series(replacement, 1, now, now);
      put(single, MAX_SINGLE, key, series);
    } else {
      boolean due =
          before.count() < ALWAYS_LOGGED || now - before.loggedNanos() >= LOG_INTERVAL.toNanos();
      series = new Series(replacement, before.count() + 1, now, due ? now : before.loggedNanos());
      put(contested, MAX_CONTESTED, key, series);
      if (!due) {
        return;
      }
    }
    log.accept(series);
  }

  private static void put(SequencedMap<Key, Series> map, int limit, Key key, Series series) {
    map.put(key, series);
    if (map.size() > limit) {
      map.pollFirstEntry();
    }
  }

  private static void log(Series series) {
    Replacement last = series.last();
    LOG.atWarn()
        .addKeyValue("node", last.node())
        .addKeyValue("service", last.id())
        .addKeyValue("old_address", last.formerAddress())
        .addKeyValue("address", last.address())
        .addKeyValue("count", series.count())
        .log(
            "registration replaced a passing instance with another address; if both run, give each"
                + " its own ID");
  }

  private static boolean hasEnded(Series series, long nowNanos) {
    return nowNanos - series.lastNanos() > WINDOW.toNanos();
  }

  /// The contested IDs, the most recently replaced first.
  synchronized List<Series> contested() {
    long now = clock.nanos();
    return contested.sequencedValues().reversed().stream()
        .filter(series -> !hasEnded(series, now))
        .toList();
  }
}
