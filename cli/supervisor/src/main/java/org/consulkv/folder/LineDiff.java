package org.consulkv.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/// Compares two texts by their longest common subsequence of lines.
public final class LineDiff {
  /// If the differing parts need a larger table, they are reported as replaced completely.
  private static final long MAX_CELLS = 4_000_000;

  private LineDiff() {}

  /// The removed lines with `-` and the added ones with `+`, in order.
  public static List<String> of(List<String> before, List<String> after) {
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

  /// Compares two values. One that is no text counts as one line in Base64.
  public static List<String> ofValues(byte[] before, byte[] after) {
    return of(lines(before), lines(after));
  }

  private static List<String> lines(byte[] value) {
    if (value.length == 0) {
      return List.of();
    }
    String text = new String(value, UTF_8);
    boolean binary = text.indexOf(0) >= 0 || !Arrays.equals(value, text.getBytes(UTF_8));
    return binary
        ? List.of("base64:" + Base64.getEncoder().encodeToString(value))
        : List.of(text.split("\n", -1));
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
