package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/// Snapshots and long commands, one after the other, while the keys of a [LargeCluster] are
/// overwritten. A [Bystander] uses the leader, and sends stale reads to every server. Commands go
/// through a follower.
record LargeSnapshots(int keys, int keysPerSecond) implements Workload {
  /// More than the 64 MiB and the segment that the log keeps for a server that is down.
  private static final int MISSED_KEYS = 200_000;

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  @Override
  public Measurement run(Setting setting) throws IOException {
    Path file = Files.createTempFile("consul-benchmark", ".data");
    try (LargeCluster cluster = LargeCluster.start(setting.consul(), keys);
        Overwrites overwrites = cluster.overwrite(keysPerSecond)) {
      var run = new Run(setting.consul(), cluster, overwrites);
      run.measure("until each server has a new log snapshot", run::awaitLogSnapshots);
      run.returnOfAServer();
      run.command("snapshot save", Redirect.DISCARD, file.toString());
      run.command("snapshot inspect", Redirect.DISCARD, "-kvdetails", file.toString());
      run.command("snapshot restore", Redirect.DISCARD, file.toString());
      run.command("kv export", Redirect.to(file.toFile()), LargeCluster.PREFIX);
      run.command("kv import", Redirect.DISCARD, "@" + file);
      return run.results.measurement(cluster);
    } finally {
      Files.delete(file);
    }
  }

  private interface Operation {
    /// Returns a remark for the result, or an empty text.
    String run() throws IOException;
  }

  private interface Condition {
    boolean holds() throws IOException;
  }

  private static final class Run {
    private final Path consul;
    private final LargeCluster cluster;
    private final ThreeServers servers;
    private final Overwrites overwrites;
    private final OperationResults results = new OperationResults();
    private long peakDiskBytes;

    Run(Path consul, LargeCluster cluster, Overwrites overwrites) {
      this.consul = consul;
      this.cluster = cluster;
      this.servers = cluster.servers();
      this.overwrites = overwrites;
    }

    void measure(String name, Operation operation) throws IOException {
      long term = cluster.term();
      long failed = overwrites.failed();
      long written = overwrites.written();
      try (var bystander = new Bystander(servers.leader(), servers.all())) {
        long startNanos = System.nanoTime();
        String remark = operation.run();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        Bystander.Observation seen = bystander.next();
        results.add(
            String.format(Locale.ROOT, "%s: %.1f s%s", name, seconds, remark),
            cluster.term() - term,
            seen.failed() + overwrites.failed() - failed,
            seen,
            String.format(
                Locale.ROOT, ", %,.0f overwrites/s", (overwrites.written() - written) / seconds));
      }
    }

    String awaitLogSnapshots() throws IOException {
      long index = servers.leader().raft("commit_index");
      for (ServerProcess server : servers.all()) {
        await(() -> server.raft("last_snapshot_index") > index);
      }
      return "";
    }

    /// Measures from the first answer of a server that has missed more than the log has.
    void returnOfAServer() throws IOException {
      ServerProcess leader = servers.leader();
      ServerProcess returning = servers.follower();
      returning.kill();
      long written = overwrites.written();
      await(() -> overwrites.written() - written >= MISSED_KEYS);
      long snapshot = leader.raft("last_snapshot_index");
      await(() -> leader.raft("last_snapshot_index") > snapshot);
      returning.restart();
      Client.awaitOk(returning, Requests.get("/v1/kv/bench/first?stale"));
      peakDiskBytes = 0;
      measure(
          "a server catches up",
          () -> {
            awaitFollower(returning, leader);
            return String.format(Locale.ROOT, " (at most %.1f GB on disk)", peakDiskBytes / 1e9);
          });
    }

    /// Waits until the follower is less than one interval of polling behind.
    private void awaitFollower(ServerProcess follower, ServerProcess leader) throws IOException {
      long[] committed = {leader.raft("commit_index")};
      await(() -> {
        long earlier = committed[0];
        committed[0] = leader.raft("commit_index");
        return follower.raft("applied_index") >= earlier;
      });
    }

    /// The command has ended when all servers have applied its effect.
    void command(String name, Redirect output, String... arguments) throws IOException {
      List<String> line = new ArrayList<>(List.of(consul.toString()));
      line.addAll(List.of(name.split(" ", -1)));
      line.addAll(List.of(arguments));
      var builder = Programs.builder(line).redirectOutput(output).redirectError(Redirect.INHERIT);
      int port = servers.follower().http().getPort();
      builder.environment().put("CONSUL_HTTP_ADDR", "127.0.0.1:" + port);
      measure(
          name,
          () -> {
            Process process = builder.start();
            try {
              await(() -> !process.isAlive());
            } finally {
              process.destroyForcibly();
            }
            for (ServerProcess follower : servers.followers()) {
              awaitFollower(follower, servers.leader());
            }
            return process.exitValue() == 0 ? "" : " (**failed**)";
          });
    }

    private void await(Condition condition) throws IOException {
      long startNanos = System.nanoTime();
      while (!condition.holds()) {
        if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
          throw new IOException("timed out; the leader logged:\n" + servers.leader().log());
        }
        for (ServerProcess server : servers.all()) {
          peakDiskBytes = Math.max(peakDiskBytes, server.diskBytes());
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }
}
