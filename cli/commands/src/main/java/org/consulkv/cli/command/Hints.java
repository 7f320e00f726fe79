package org.consulkv.cli.command;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;

/// The hints of one run of a command: those that wait for their error to be printed, and those that
/// were printed.
///
/// Threading: guarded by `this`.
final class Hints {
  /// A command reports a failure soon or never, but may first fail to clean up.
  private static final int MAX_WAITING = 16;

  private static final int MAX_PRINTED = 64;

  private final SequencedMap<String, Supplier<List<String>>> waiting = new LinkedHashMap<>();
  private final Set<String> printed = new HashSet<>();
  private final List<Supplier<List<String>>> surplus = new ArrayList<>();
  private boolean isExplained;

  synchronized void attachToSurplus(Supplier<List<String>> hints) {
    surplus.addFirst(hints);
  }

  /// Returns the hints for too many arguments, the most specific first.
  synchronized List<Supplier<List<String>>> afterSurplus() {
    return List.copyOf(surplus);
  }

  synchronized void markExplained() {
    isExplained = true;
  }

  synchronized void attach(String error, Supplier<List<String>> hints) {
    waiting.putLast(error, hints);
    if (waiting.size() > MAX_WAITING) {
      waiting.pollFirstEntry();
    }
  }

  synchronized List<String> waitingErrors() {
    return List.copyOf(waiting.keySet());
  }

  /// Removes and returns the hints for the errors that this line reports.
  synchronized List<Supplier<List<String>>> take(String line) {
    List<Supplier<List<String>>> due = new ArrayList<>();
    for (var entry : waiting.entrySet()) {
      if (line.contains(entry.getKey())) {
        due.add(entry.getValue());
      }
    }
    waiting.values().removeAll(due);
    return due;
  }

  /// Whether a hint or the usage was printed, or an error that names a line of a file. Examples of
  /// the command would not help with that.
  synchronized boolean hasAdvised() {
    return isExplained || !printed.isEmpty();
  }

  /// Returns false if the hint must not be printed, because it was already.
  synchronized boolean markPrinted(String hint) {
    return printed.size() < MAX_PRINTED && printed.add(hint);
  }
}
