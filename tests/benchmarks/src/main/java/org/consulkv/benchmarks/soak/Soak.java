package org.consulkv.benchmarks.soak;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs [MixedLoad] and [Disruptions] in rounds, prints a [Sample] of each agent after each round,
/// and ends with status 1 unless every [Resource] is flat and the cluster has survived all
/// [Storms].
///
/// Arguments: the executable, the number of rounds, and the seconds per round.
///
/// Threading: confined to the main thread.
public final class Soak {
  private final Cluster cluster;
  private final Verdict verdict = new Verdict();
  private final Map<Agent, List<Sample>> samples = new LinkedHashMap<>();

  private Soak(Cluster cluster) {
    this.cluster = cluster;
  }

  public static void main(String[] args)
      throws IOException, GeneralSecurityException, InterruptedException {
    int rounds = Integer.parseInt(args[1]);
    if (rounds < 5 || rounds > 63) {
      // Five rounds have every fault. The authority refuses to trust more than 64 roots.
      System.err.println("The number of rounds must be between 5 and 63.");
      System.exit(2);
    }
    Path folder = Files.createTempDirectory("consul-soak");
    System.out.println("Logs, data and histograms are in " + folder + "\n");
    Cluster cluster = Cluster.create(Path.of(args[0]).toAbsolutePath(), folder);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cluster.agents().forEach(Agent::kill)));
    boolean passed = new Soak(cluster).run(rounds, Duration.ofSeconds(Long.parseLong(args[2])));
    System.exit(passed ? 0 : 1);
  }

  private boolean run(int rounds, Duration length)
      throws IOException, GeneralSecurityException, InterruptedException {
    HttpClient http = Api.newClient(cluster.caFile());
    for (Agent agent : cluster.agents()) {
      agent.start();
    }
    var load = new MixedLoad(cluster, http);
    cluster.await(
        "writes through all agents",
        () -> {
          for (Agent agent : cluster.agents()) {
            Api.plain(http, agent).put("kv/started", "");
          }
          load.prepare();
        });
    try (var activities = new Activities()) {
      load.start(activities);
      var storms = new Storms(cluster, http, verdict);
      var disruptions = new Disruptions(cluster, http, activities, storms);
      String titles =
          Stream.of(Resource.values()).map(Resource::title).collect(Collectors.joining(" | "));
      System.out.println("| second | agent | " + titles + " | code, MiB | CPU, s |");
      System.out.println("| --- ".repeat(Resource.values().length + 4) + "|");
      long startNanos = System.nanoTime();
      for (int round = 1; round <= rounds; round++) {
        disruptions.run(round, length);
        Pause.await(length.multipliedBy(round).minusNanos(System.nanoTime() - startNanos));
        for (Agent agent : cluster.agents()) {
          Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
          activities.run("samples", round, number -> sample(agent, number, elapsed));
        }
        cluster.requireRunning();
        Files.writeString(cluster.folder().resolve("activities.md"), activities.table());
        Files.writeString(cluster.folder().resolve("storms.txt"), storms.summaries());
      }
      System.out.println("\n" + activities.table() + "\n" + storms.summaries());
      return judge(activities.mostlyFailed());
    }
  }

  private boolean judge(List<String> failedActivities) {
    failedActivities.forEach(
        name -> verdict.fail("half or more of the " + name + " failed or were skipped"));
    for (Agent agent : cluster.agents()) {
      // Only the disk outlasts a process.
      List<Resource> judged =
          agent.equals(cluster.victim()) ? List.of(Resource.DISK) : List.of(Resource.values());
      verdict.judge(agent.name(), judged, samples.getOrDefault(agent, List.of()));
    }
    System.out.print(verdict.text());
    return verdict.passed();
  }

  private void sample(Agent agent, long round, Duration elapsed) throws IOException {
    Sample sample = Sample.of(agent);
    samples.computeIfAbsent(agent, _ -> new ArrayList<>()).add(sample);
    Files.writeString(agent.folder().resolve("memory-" + round + ".txt"), sample.report());
    System.out.printf(
        Locale.ROOT,
        "| %d | %s | %s | %.1f | %d |%n",
        elapsed.toSeconds(),
        agent.name(),
        Verdict.cells(Stream.of(Resource.values()).map(sample::value)),
        sample.codeMib(),
        sample.cpu().toSeconds());
  }
}
