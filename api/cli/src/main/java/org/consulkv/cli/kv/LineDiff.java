package org.consulkv.cli.kv;

import java.util.ArrayList;
import java.util.List;

/// Compares two texts by their longest common subsequence of lines.
final class LineDiff {
  /// If the differing parts need a larger table, they are reported as replaced completely.
  private static final long MAX_CELLS = 4_000_000;

  private LineDiff() {}

  /// The removed lines with `-` and the added ones with `+`, in order.
  static List<String> of(List<String> before, List<String> after) {
    int shorter = Math.min(before.size(), after.size());
    int head = 0;
    while (head < shorter && before.get(head).equals(after.get(head))) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter
        && before.get(before.size() - 1 - tail).equals(after.get(after.size() - 1 - tail))) {
      tail++;
    }
    return edits(
        before.subList(head, before.size() - tail), after.subList(head, after.size() - tail));
  }

  private static List<String> edits(List<String> before, List<String> after) {
    List<String> edits = new ArrayList<>();
    int i = 0;
    int j = 0;
    if ((long) before.size() * after.size() <= MAX_CELLS) {
      int[][] common = commonLengths(before, after);
      while (i < before.size() && j < after.size()) {
        if (before.get(i).equals(after.get(j))) {
          i++;
          j++;
        } else if (common[i + 1][j] >= common[i][j + 1]) {
          edits.add("-" + before.get(i++));
        } else {
          edits.add("+" + after.get(j++));
        }
      }
    }
    before.subList(i, before.size()).forEach(line -> edits.add("-" + line));
    after.subList(j, after.size()).forEach(line -> edits.add("+" + line));
    return edits;
  }

  /// For each pair of positions, the number of common lines from there on.
  private static int[][] commonLengths(List<String> before, List<String> after) {
    int[][] common = new int[before.size() + 1][after.size() + 1];
    for (int i = before.size() - 1; i >= 0; i--) {
      for (int j = after.size() - 1; j >= 0; j--) {
        common[i][j] =
            before.get(i).equals(after.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }
}
