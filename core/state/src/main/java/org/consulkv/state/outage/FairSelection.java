package org.consulkv.state.outage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.consulkv.base.binary.Bytes;

/// Chooses a limited number of outages, so that a caller that invents names displaces only its own.
///
/// Permissions confine a caller to prefixes of names, so all that it can add is in few branches of
/// their trie. At each fork, the branches share the places equally, and those that a small branch
/// does not need go to the others. So a branch loses no outage while a larger one beside it has
/// more places.
public final class FairSelection {
  private FairSelection() {}

  private record Named(Bytes name, Outage outage) {
    /// Returns -1 after the end.
    int symbolAt(int depth) {
      return depth < name.length() ? name.at(depth) : -1;
    }
  }

  /// Returns at most `limit` outages, sorted by name.
  ///
  /// @param outages with different names
  public static List<Outage> of(List<Outage> outages, int limit) {
    Comparator<Named> byName = Comparator.comparing(Named::name);
    List<Named> chosen = new ArrayList<>();
    choose(
        outages.stream().map(it -> new Named(it.name(), it)).sorted(byName).toList(),
        limit,
        chosen);
    return chosen.stream().sorted(byName).map(Named::outage).toList();
  }

  /// Each level of the recursion has fewer places, which bounds its depth.
  private static void choose(List<Named> sorted, int places, List<Named> chosen) {
    if (sorted.size() <= places || places <= 1) {
      chosen.addAll(sorted.subList(0, Math.min(places, sorted.size())));
      return;
    }
    List<List<Named>> branches = branches(sorted);
    branches.sort(Comparator.comparingInt(List::size));
    int left = places;
    for (int i = 0; i < branches.size(); i++) {
      int share = Math.min(branches.get(i).size(), Math.ceilDiv(left, branches.size() - i));
      choose(branches.get(i), share, chosen);
      left -= share;
    }
  }

  /// Divides the names at the first symbol in which they differ.
  private static List<List<Named>> branches(List<Named> sorted) {
    int depth = Arrays.mismatch(sorted.getFirst().name.shared(), sorted.getLast().name.shared());
    List<List<Named>> branches = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      if (end == sorted.size()
          || sorted.get(end).symbolAt(depth) != sorted.get(start).symbolAt(depth)) {
        branches.add(sorted.subList(start, end));
        start = end;
      }
    }
    return branches;
  }
}
