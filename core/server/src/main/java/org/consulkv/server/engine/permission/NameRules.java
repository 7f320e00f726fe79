package org.consulkv.server.engine.permission;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// The rules of one resource, in the order of their names as bytes. A lookup is a binary search and
/// allocates nothing, unless the name is a text with other characters than lowercase ASCII.
///
/// If the resource [folds names][Resource#foldsNames], so do rules and permission checks. Of rules
/// for different spellings of one name, the one that grants least counts.
///
/// Threading: immutable, so thread-safe.
final class NameRules {
  private static final int NONE = -1;

  private final boolean folds;
  private final Bytes[] names;
  private final @Nullable Access[] exact;
  private final @Nullable Access[] prefix;

  /// For each name the place of the longest proper prefix of it that has a prefix rule.
  private final int[] parents;

  /// The least access that any name has; null if the default policy decides about some names.
  private final @Nullable Access least;

  /// @param rules of one resource, with at most one for each target
  NameRules(Resource resource, Collection<Rule> rules) {
    folds = resource.foldsNames();
    Map<Bytes, @Nullable Access[]> byName = new TreeMap<>();
    for (Rule rule : rules) {
      @Nullable Access[] both =
          byName.computeIfAbsent(Bytes.utf8(folded(rule.name())), _ -> new @Nullable Access[2]);
      int kind = rule.prefix() ? 1 : 0;
      Access other = both[kind];
      both[kind] = other != null && other.compareTo(rule.access()) < 0 ? other : rule.access();
    }
    names = byName.keySet().toArray(new Bytes[0]);
    exact = new @Nullable Access[names.length];
    prefix = new @Nullable Access[names.length];
    parents = new int[names.length];
    for (int i = 0; i < names.length; i++) {
      @Nullable Access[] both = byName.get(names[i]);
      exact[i] = both == null ? null : both[0];
      prefix[i] = both == null ? null : both[1];
      parents[i] = i == 0 ? NONE : nearest(i - 1, names[i]);
    }
    least = least(rules);
  }

  private String folded(String name) {
    return folds ? FoldedName.fold(name) : name;
  }

  private Bytes folded(Bytes name) {
    return folds ? Bytes.utf8(folded(name.toUtf8())) : name;
  }

  private @Nullable Access least(Collection<Rule> rules) {
    if (names.length == 0 || !names[0].isEmpty() || prefix[0] == null) {
      return null;
    }
    return rules.stream().map(Rule::access).min(Access::compareTo).orElse(null);
  }

  /// The least access that any name has; null if the default policy decides about some names.
  @Nullable Access least() {
    return least;
  }

  /// Returns the access to a name: the exact rule, else the one with the longest prefix; null if
  /// there is none.
  @Nullable Access find(Bytes name) {
    return search(folded(name));
  }

  /// The same for a text.
  @Nullable Access find(String spelling) {
    String name = folded(spelling);
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) >= 0x80) {
        return search(Bytes.utf8(name));
      }
    }
    return search(name);
  }

  /// Whether any rule grants this access.
  boolean grants(Access asked) {
    return Stream.concat(Arrays.stream(exact), Arrays.stream(prefix))
        .anyMatch(granted -> granted != null && granted.includes(asked));
  }

  /// Whether every name that starts with `spelling` is granted this access.
  ///
  /// @param byDefault whether names without a rule are
  boolean allowsUnder(Bytes spelling, Access asked, boolean byDefault) {
    Bytes start = folded(spelling);
    int last = floor(start);
    int covering = nearest(last, start);
    Access granted = covering == NONE ? null : prefix[covering];
    if (granted == null ? !byDefault : !granted.includes(asked)) {
      return false;
    }
    int first = last != NONE && names[last].equals(start) ? last : last + 1;
    for (int i = first; i < names.length && names[i].startsWith(start); i++) {
      Access one = exact[i];
      Access many = prefix[i];
      if ((one != null && !one.includes(asked)) || (many != null && !many.includes(asked))) {
        return false;
      }
    }
    return true;
  }

  /// The least name above this one for which another rule may decide; null if there is none.
  @Nullable Bytes nextBoundary(Bytes name) {
    int place = floor(name);
    if (place != NONE && exact[place] != null && names[place].equals(name)) {
      return new Key(name).successor().encoded();
    }
    Bytes next = place + 1 < names.length ? names[place + 1] : null;
    int covering = nearest(place, name);
    Bytes end =
        covering == NONE
            ? null
            : new Key(names[covering]).endOfPrefix().map(Key::encoded).orElse(null);
    return next == null || (end != null && end.compareTo(next) < 0) ? end : next;
  }

  private @Nullable Access search(Object name) {
    int place = floor(name);
    if (place == NONE) {
      return null;
    }
    Access only = exact[place];
    if (only != null && compare(names[place], name) == 0) {
      return only;
    }
    int covering = nearest(place, name);
    return covering == NONE ? null : prefix[covering];
  }

  /// The place of the longest prefix of a name that has a prefix rule. All prefixes of the name are
  /// prefixes of the greatest name that is not above it, too.
  ///
  /// @param place of the greatest name that is not above it
  private int nearest(int place, Object name) {
    int candidate = place;
    while (candidate != NONE
        && (prefix[candidate] == null || !startsWith(name, names[candidate]))) {
      candidate = parents[candidate];
    }
    return candidate;
  }

  /// The place of the greatest name that is not above this one.
  private int floor(Object name) {
    int low = 0;
    int high = names.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (compare(names[middle], name) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  private static boolean startsWith(Object name, Bytes start) {
    int length = start.length();
    if (length > length(name)) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (start.at(i) != at(name, i)) {
        return false;
      }
    }
    return true;
  }

  private static int compare(Bytes own, Object name) {
    int common = Math.min(own.length(), length(name));
    for (int i = 0; i < common; i++) {
      int difference = own.at(i) - at(name, i);
      if (difference != 0) {
        return difference;
      }
    }
    return own.length() - length(name);
  }

  /// A name is [Bytes], or a [String] of ASCII characters, which need no encoding.
  private static int length(Object name) {
    return name instanceof Bytes bytes ? bytes.length() : ((String) name).length();
  }

  private static int at(Object name, int position) {
    return name instanceof Bytes bytes ? bytes.at(position) : ((String) name).charAt(position);
  }
}
