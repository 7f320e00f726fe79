package org.consulkv.gossip.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.ports.RandomSource;
import org.jspecify.annotations.Nullable;

/// All known members, this one included, in the order in which they are probed.
///
/// Threading: confined to the gossip loop.
final class MemberList {
  private final Map<String, MemberEntry> byName = new HashMap<>();
  private final List<MemberEntry> order = new ArrayList<>();

  /// The member that announced each id last.
  private final Map<String, MemberEntry> byId = new HashMap<>();

  private final Function<Node, String> ids;
  private final RandomSource randomSource;
  private int next;

  MemberList(Function<Node, String> ids, RandomSource randomSource) {
    this.ids = ids;
    this.randomSource = randomSource;
  }

  @Nullable MemberEntry find(String name) {
    return byName.get(name);
  }

  /// Returns the member with this node's id and another name, unless it is gone.
  @Nullable MemberEntry findOtherWithId(Node node) {
    MemberEntry holder = byId.get(idOf(node));
    return holder == null || holder.isGone() || holder.name().equals(node.name()) ? null : holder;
  }

  /// Avoids decoding the tags of a member that is known with the same description.
  private String idOf(Node node) {
    MemberEntry known = byName.get(node.name());
    return known != null && known.node().equals(node) ? known.id() : ids.apply(node);
  }

  /// Replaces the description of a member.
  void update(MemberEntry entry, Node node, long incarnation) {
    byId.remove(entry.id(), entry);
    if (!node.equals(entry.node())) {
      entry.setId(ids.apply(node));
    }
    entry.update(node, incarnation);
    index(entry);
  }

  private void index(MemberEntry entry) {
    if (!entry.id().isEmpty()) {
      byId.put(entry.id(), entry);
    }
  }

  /// Inserts the member at a random position, so that the others probe a new member at different
  /// times.
  void add(MemberEntry entry) {
    byName.put(entry.name(), entry);
    entry.setId(ids.apply(entry.node()));
    index(entry);
    order.add(entry);
    int last = order.size() - 1;
    swap(last, (int) randomSource.below(last + 1L));
  }

  /// Returns the next member to probe. Every round visits each member once, in a new random order,
  /// which bounds the time until a failure is detected.
  ///
  /// @param filter selects the members to probe
  /// @param expired selects the members that are removed from the list at the start of a round
  /// @see "SWIM, section 4.3, round-robin probe target selection"
  Optional<MemberEntry> nextToProbe(Predicate<MemberEntry> filter, Predicate<MemberEntry> expired) {
    for (int remaining = order.size(); remaining >= 0; remaining--) {
      if (next >= order.size()) {
        startRound(expired);
      }
      if (order.isEmpty()) {
        return Optional.empty();
      }
      MemberEntry candidate = order.get(next++);
      if (filter.test(candidate)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /// Removes the expired members, and probes the others in a new order.
  void startRound(Predicate<MemberEntry> expired) {
    next = 0;
    order.removeIf(entry -> {
      boolean remove = expired.test(entry);
      if (remove) {
        byName.remove(entry.name());
        byId.remove(entry.id(), entry);
      }
      return remove;
    });
    for (int i = order.size() - 1; i > 0; i--) {
      swap(i, (int) randomSource.below(i + 1L));
    }
  }

  /// Returns up to `count` different random members that match the filter. If only few members
  /// match, it may return fewer than there are.
  List<MemberEntry> random(int count, Predicate<MemberEntry> filter) {
    int size = order.size();
    List<MemberEntry> chosen = new ArrayList<>(count);
    if (size <= 3 * count) {
      return randomOfMatching(count, filter);
    }
    for (int tries = 3 * size; tries > 0 && chosen.size() < count; tries--) {
      MemberEntry candidate = order.get((int) randomSource.below(size));
      if (filter.test(candidate) && !chosen.contains(candidate)) {
        chosen.add(candidate);
      } else if (chosen.isEmpty() && tries < 2 * size) {
        return randomOfMatching(count, filter);
      }
    }
    return chosen;
  }

  /// Tests every member, so it is exact but slow in a large pool.
  private List<MemberEntry> randomOfMatching(int count, Predicate<MemberEntry> filter) {
    List<MemberEntry> left = new ArrayList<>(order);
    left.removeIf(filter.negate());
    List<MemberEntry> chosen = new ArrayList<>(count);
    while (chosen.size() < count && !left.isEmpty()) {
      int at = (int) randomSource.below(left.size());
      chosen.add(left.get(at));
      left.set(at, left.getLast());
      left.removeLast();
    }
    return chosen;
  }

  List<NodeRecord> records() {
    List<NodeRecord> records = new ArrayList<>(order.size());
    for (MemberEntry entry : order) {
      records.add(entry.record());
    }
    return records;
  }

  /// The number of known members, including those that are gone but not yet removed.
  int size() {
    return order.size();
  }

  boolean any(Predicate<MemberEntry> filter) {
    return order.stream().anyMatch(filter);
  }

  private void swap(int i, int j) {
    MemberEntry previous = order.get(i);
    order.set(i, order.get(j));
    order.set(j, previous);
  }
}
