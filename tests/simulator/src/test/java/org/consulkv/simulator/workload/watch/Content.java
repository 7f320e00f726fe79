package org.consulkv.simulator.workload.watch;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The result of a query, in the same form for a reply and for a committed state.
///
/// @param rows a description of each key or instance, by its name
/// @param isDenied whether the status is 403
record Content(SortedMap<String, String> rows, boolean isDenied) {
  static final Content DENIED = new Content(new TreeMap<>(), true);

  static Content of(Map<String, String> rows) {
    return new Content(new TreeMap<>(rows), false);
  }

  @Override
  public String toString() {
    return isDenied ? "status 403" : rows.toString();
  }
}
