package org.consulkv.benchmarks.load;

import java.util.List;
import java.util.Set;

/// What the callers of the [ApplicationTable] do for one or two of its rows.
///
/// @param task its name in the callers
/// @param pause the least milliseconds between the calls of a thread
record ApplicationTask(
    String name, String task, int threads, int bytes, int pause, List<Figure> figures) {
  /// A number at a position of a caller's answer.
  enum Figure {
    RATE(0, "per second"),
    MEDIAN(1, "median, ms"),
    LONGEST(2, "longest wait, ms"),
    CPU(3, "CPU time, µs");

    final int position;
    final String unit;

    Figure(int position, String unit) {
      this.position = position;
      this.unit = unit;
    }
  }

  /// The pause lets a watcher ask again before the next write.
  static final List<ApplicationTask> ALL =
      List.of(
          new ApplicationTask("put-64", "put", 64, 100, 0, List.of(Figure.RATE, Figure.CPU)),
          new ApplicationTask("read-64", "read", 64, 100, 0, List.of(Figure.RATE, Figure.CPU)),
          single("put-1", "put", 100),
          single("read-1", "read", 100),
          new ApplicationTask("watch", "watch", 1, 100, 2, List.of(Figure.MEDIAN)),
          single("put-100kB", "put", 100_000),
          single("read-100kB", "read", 100_000),
          single("list-10000", "list", 100),
          single("lookup-50", "lookup", 100),
          single("lock-1", "lock", 100),
          contended(4),
          contended(32));

  ApplicationTask {
    figures = List.copyOf(figures);
  }

  private static ApplicationTask single(String name, String task, int bytes) {
    return new ApplicationTask(name, task, 1, bytes, 0, List.of(Figure.MEDIAN));
  }

  private static ApplicationTask contended(int clients) {
    return new ApplicationTask(
        "lock-" + clients, "contend", clients, 100, 0, List.of(Figure.RATE, Figure.LONGEST));
  }

  boolean suits(String library) {
    return switch (task) {
      case "lookup" -> Set.of("client", "socket").contains(library);
      case "lock", "contend" -> !library.equals("socket");
      default -> true;
    };
  }
}
