package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import org.consulkv.benchmarks.load.ApplicationTask.Figure;

/// The workload `applications`: what a Java application gets from three servers, with our client
/// and with others. Clusters and callers stay for all rounds. The README has the properties.
///
/// Threading: confined to one thread.
final class ApplicationTable {
  static final String NAME = "applications";
  static final List<String> PEERS = List.of("curator", "jetcd");

  private final int pause = Integer.getInteger("pause", 0);
  private final List<ApplicationCaller> callers;
  private final List<ApplicationTask> tasks;
  private final Map<Cell, List<List<Double>>> results = new HashMap<>();

  private record Cell(ApplicationTask task, ApplicationCaller caller) {}

  private ApplicationTable(List<ApplicationCaller> callers) {
    this.callers = callers;
    Pattern only = Pattern.compile(System.getProperty("only", pause > 0 ? "put-1$|watch" : ""));
    tasks = ApplicationTask.ALL.stream().filter(task -> only.matcher(task.name()).find()).toList();
  }

  /// @param executables by the suffixes of their columns
  static void run(Map<String, Path> executables, int rounds, Duration measured, Security security)
      throws IOException {
    String all =
        (System.getProperty("before") == null ? "" : "before,") + "client,socket,curator,jetcd";
    try (var callers = new ApplicationCallers()) {
      callers.start(
          List.of(System.getProperty("callers", all).split(",", -1)), executables, security);
      var table = new ApplicationTable(callers.all());
      table.measure(rounds, measured);
      table.print();
    }
  }

  /// Round 0 is the warm-up. The order alternates, so that no caller is always the first.
  private void measure(int rounds, Duration measured) throws IOException {
    Duration warmUp = Duration.ofSeconds(Long.getLong("warmup", pause > 0 ? 0 : 5));
    for (int round = warmUp.isZero() ? 1 : 0; round <= rounds; round++) {
      for (ApplicationTask task : tasks) {
        for (ApplicationCaller caller : round % 2 == 0 ? callers : callers.reversed()) {
          if (caller.can(task)) {
            List<Double> figures = caller.measure(task, round == 0 ? warmUp : measured, pause);
            List<String> shown =
                task.figures().stream()
                    .map(it -> number(figures.get(it.position)) + " " + it.unit)
                    .toList();
            System.err.println(
                "round "
                    + round
                    + ", "
                    + task.name()
                    + ", "
                    + caller.label()
                    + ": "
                    + String.join("; ", shown));
            if (round > 0) {
              results.computeIfAbsent(new Cell(task, caller), _ -> new ArrayList<>()).add(figures);
            }
          }
        }
      }
    }
  }

  private void print() {
    List<ApplicationCaller> clients =
        callers.stream().filter(it -> it.name().equals("client")).toList();
    List<String> head = new ArrayList<>(List.of("row"));
    callers.forEach(caller -> head.add(caller.label()));
    for (ApplicationCaller client : clients) {
      head.addAll(List.of(client.label() + " / socket", client.label() + " / best peer"));
    }
    printLine(head);
    printLine(head.stream().map(_ -> "---").toList());
    for (ApplicationTask task : tasks) {
      task.figures().forEach(figure -> printLine(row(task, figure, clients)));
    }
  }

  private List<String> row(ApplicationTask task, Figure figure, List<ApplicationCaller> clients) {
    List<String> cells = new ArrayList<>(List.of(task.name() + ": " + figure.unit));
    callers.forEach(caller -> cells.add(number(median(task, figure, caller))));
    for (ApplicationCaller client : clients) {
      double own = median(task, figure, client);
      List<ApplicationCaller> socket =
          callers.stream().filter(it -> it.label().equals("socket" + client.suffix())).toList();
      List<ApplicationCaller> peers =
          callers.stream().filter(it -> PEERS.contains(it.name())).toList();
      cells.add(number(own / best(task, figure, socket)));
      cells.add(number(own / best(task, figure, peers)));
    }
    return cells;
  }

  private double best(ApplicationTask task, Figure figure, List<ApplicationCaller> among) {
    DoubleStream medians = among.stream().mapToDouble(it -> median(task, figure, it));
    return (figure == Figure.RATE ? medians.max() : medians.min()).orElse(Double.NaN);
  }

  private double median(ApplicationTask task, Figure figure, ApplicationCaller caller) {
    double[] sorted =
        results.getOrDefault(new Cell(task, caller), List.of()).stream()
            .mapToDouble(it -> it.get(figure.position))
            .sorted()
            .toArray();
    return sorted.length == 0 ? Double.NaN : sorted[sorted.length / 2];
  }

  private static String number(double value) {
    if (Double.isNaN(value)) {
      return "";
    }
    return value < 100
        ? String.format(Locale.ROOT, "%.2f", value)
        : String.format(Locale.ROOT, "%,.0f", value);
  }

  private static void printLine(List<String> cells) {
    System.out.println("| " + String.join(" | ", cells) + " |");
  }
}
