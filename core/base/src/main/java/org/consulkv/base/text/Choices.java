package org.consulkv.base.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.consulkv.net.Ascii;

/// Lists or suggests the allowed words in an error message.
public final class Choices {
  private static final int MAX_EDITS = 3;

  private Choices() {}

  /// Lists words as in a sentence: `a, b or c`.
  public static String list(Collection<String> words) {
    List<String> all = new ArrayList<>(words);
    if (all.size() < 2) {
      return String.join("", all);
    }
    String last = all.removeLast();
    return String.join(", ", all) + " or " + last;
  }

  /// Returns `did you mean "b"?` if the word looks like a misspelling, and otherwise `expected a, b
  /// or c`.
  public static String hint(String word, Collection<String> allowed) {
    Optional<String> nearest = nearest(word, allowed);
    return nearest.isPresent()
        ? "did you mean \"" + nearest.get() + "\"?"
        : "expected " + list(allowed);
  }

  /// The first of the allowed words that need the fewest edits, if at most a third of the letters
  /// differ. Case is ignored.
  public static Optional<String> nearest(String word, Collection<String> allowed) {
    String nearest = null;
    int fewest = Math.clamp((word.length() + 1) / 3, 1, MAX_EDITS) + 1;
    for (String candidate : allowed) {
      // This also bounds the work for a long word.
      if (Math.abs(candidate.length() - word.length()) < fewest) {
        int edits = distance(Ascii.lower(word), Ascii.lower(candidate));
        if (edits < fewest) {
          fewest = edits;
          nearest = candidate;
        }
      }
    }
    return Optional.ofNullable(nearest);
  }

  /// The Levenshtein distance, in which swapping two neighbours is one edit.
  private static int distance(String a, String b) {
    int[][] edits = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replace = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replace, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[a.length()][b.length()];
  }
}
