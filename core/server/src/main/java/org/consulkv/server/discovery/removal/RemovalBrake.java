package org.consulkv.server.discovery.removal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back automatic removals while a large share of a group fails, because a broken check or
/// network is then the more likely cause. The components that remove count the failures, and ask
/// before each removal. Only the leader has this state, and a new one starts without it.
///
/// Threading: guarded by its own lock.
public final class RemovalBrake {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalBrake.class);

  /// The name of the group of all instances, keys or nodes.
  public static final String ALL = "";

  /// The brake stays engaged this long after the share has fallen. Members of a group recover one
  /// by one, and the last ones are overdue by then.
  static final Duration RELEASE_DELAY = Duration.ofMinutes(5);

  /// A hold of instances is reported this long after the last query. Agents ask every 30 s.
  static final Duration QUERY_LIFETIME = Duration.ofMinutes(5);

  private final Clock clock;
  private final Map<Kind, Map<String, Engaged>> engaged = new EnumMap<>(Kind.class);
  private BrakeSettings settings = BrakeSettings.OFF;

  /// The things that are removed.
  public enum Kind {
    /// Grouped by their service.
    INSTANCES("instances"),
    /// Grouped by their folder.
    KEYS("keys"),
    NODES("nodes");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    /// The name in the API, the log and metrics.
    public String word() {
      return word;
    }

    private String identity(String name) {
      return this == INSTANCES ? FoldedName.fold(name) : name;
    }
  }

  /// @param name a service, a folder with its final slash, or [#ALL]
  public record Group(String name, int failing, int total) {}

  /// A group of which a removal was held back.
  ///
  /// @param group with the last counts that were above the threshold
  /// @param since the first removal that was held back
  /// @param recovering whether the share has fallen, so that the hold ends soon
  public record Hold(Kind kind, Group group, Instant since, boolean recovering) {}

  private static final class Engaged {
    private Group group;
    private OptionalLong recoveredNanos = OptionalLong.empty();

    /// Null until a removal is held back.
    private @Nullable Instant heldSince;

    /// The time of [#heldSince]; for instances, that of the last query.
    private long timedFromNanos;

    Engaged(Group group) {
      this.group = group;
    }
  }

  public RemovalBrake(Clock clock) {
    this.clock = clock;
  }

  /// Releases at once all groups that the new settings would not hold.
  synchronized void configure(BrakeSettings newer) {
    settings = newer;
    for (Map<String, Engaged> groups : engaged.values()) {
      groups.values().removeIf(it -> !newer.engages(it.group.failing(), it.group.total()));
    }
  }

  public synchronized BrakeSettings settings() {
    return settings;
  }

  /// Forgets all groups, when the leadership starts or ends.
  synchronized void clear() {
    engaged.clear();
  }

  /// Replaces the counts of one kind. Groups below the threshold may be left out.
  public synchronized void update(Kind kind, Collection<Group> groups) {
    Map<String, Engaged> known = current(kind);
    OptionalLong now = OptionalLong.of(clock.nanos());
    for (Engaged one : known.values()) {
      one.recoveredNanos = one.recoveredNanos.isPresent() ? one.recoveredNanos : now;
    }
    for (Group group : groups) {
      if (settings.engages(group.failing(), group.total())) {
        Engaged one = known.computeIfAbsent(kind.identity(group.name()), _ -> new Engaged(group));
        one.group = group;
        one.recoveredNanos = OptionalLong.empty();
      }
    }
  }

  /// Whether a removal that is due now has to wait, because of its own group or that of all.
  ///
  /// For instances, the caller must apply [BrakeSettings#maxHold]. Only their agents know when they
  /// are due, and anybody can ask in the name of an agent.
  public synchronized boolean holdBack(Kind kind, String group) {
    Map<String, Engaged> known = engaged.getOrDefault(kind, Map.of());
    boolean own = holdBack(kind, known.get(kind.identity(group)));
    return holdBack(kind, known.get(ALL)) || own;
  }

  private boolean holdBack(Kind kind, @Nullable Engaged one) {
    if (one == null || isReleased(one)) {
      return false;
    }
    boolean isNew = one.heldSince == null || (kind == Kind.INSTANCES && !isHolding(kind, one));
    if (isNew || kind == Kind.INSTANCES) {
      one.timedFromNanos = clock.nanos();
    }
    if (isNew) {
      one.heldSince = clock.now();
      LOG.atWarn()
          .addKeyValue("kind", kind.word())
          .addKeyValue("group", one.group.name().equals(ALL) ? "(all)" : one.group.name())
          .addKeyValue("failing", one.group.failing())
          .addKeyValue("total", one.group.total())
          .log("the removal brake has suspended automatic removal because of widespread failures");
    }
    return isHolding(kind, one);
  }

  /// The current holds, in the order of their names.
  public synchronized List<Hold> holds(Kind kind) {
    List<Hold> holds = new ArrayList<>();
    for (Engaged one : current(kind).values()) {
      if (one.heldSince != null && isHolding(kind, one)) {
        holds.add(new Hold(kind, one.group, one.heldSince, one.recoveredNanos.isPresent()));
      }
    }
    return holds;
  }

  synchronized boolean holdsAny(Kind kind) {
    return engaged.getOrDefault(kind, Map.of()).values().stream()
        .anyMatch(one -> one.heldSince != null && isHolding(kind, one) && !isReleased(one));
  }

  private Map<String, Engaged> current(Kind kind) {
    Map<String, Engaged> known = engaged.computeIfAbsent(kind, _ -> new TreeMap<>());
    known.values().removeIf(this::isReleased);
    return known;
  }

  private boolean isHolding(Kind kind, Engaged one) {
    Duration limit = kind == Kind.INSTANCES ? QUERY_LIFETIME : settings.maxHold();
    return clock.nanos() - one.timedFromNanos < limit.toNanos();
  }

  private boolean isReleased(Engaged one) {
    return one.recoveredNanos.isPresent()
        && clock.nanos() - one.recoveredNanos.getAsLong() >= RELEASE_DELAY.toNanos();
  }
}
