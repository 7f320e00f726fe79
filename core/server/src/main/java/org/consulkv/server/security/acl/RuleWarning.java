package org.consulkv.server.security.acl;

import java.util.Comparator;
import org.consulkv.net.Ascii;

/// A part of a valid policy that has no effect, or not the intended one.
///
/// @param line counted from 1; 0 if the warning concerns no single line
public record RuleWarning(Kind kind, int line, String text) implements Comparable<RuleWarning> {
  private static final Comparator<RuleWarning> ORDER =
      Comparator.comparingInt(RuleWarning::line)
          .thenComparing(RuleWarning::text)
          .thenComparing(RuleWarning::kind);

  /// The cause, which programs get in the header `X-Consul-Warning-Kind`.
  public enum Kind {
    /// The name of a rule resembles none of ours, so it is no misspelling.
    FOREIGN_RULE,
    /// Any other name that is unknown.
    UNKNOWN_NAME,
    /// A name contains a `*`.
    WILDCARD,
    /// A name is spelled so that it misses what it seems to cover, such as `/app/`.
    UNMATCHED_NAME,
    /// Another value for the same name wins.
    OVERRIDDEN,
    /// Counts the warnings that were omitted.
    OMITTED;

    public String text() {
      return Ascii.lower(name()).replace('_', '-');
    }
  }

  /// Keeps hash tables fast if many names in a policy have the same hash code.
  @Override
  public int compareTo(RuleWarning other) {
    return ORDER.compare(this, other);
  }
}
