package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;
import org.consulkv.testkit.machine.FreePort;

/// A process that has registered with the Java client is killed: the time from the signal until a
/// blocking query of the caller has the change, and until its balancer avoids the instance.
record PresenceDelay(Applications.Launcher launcher) implements Scenario {
  private static final int KILLS = Integer.getInteger("kills", 10);

  /// Lets the new process finish its start, and the query reach the servers.
  private static final Duration SETTLE = Duration.ofSeconds(1);

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    List<Long> watcher = new ArrayList<>();
    List<Long> balancer = new ArrayList<>();
    try (var applications = launcher.start(setting.consul())) {
      applications.awaitPassing(0);
      applications.startCaller(Applications.java("HttpCaller", "watch"));
      for (int i = 0; i < KILLS; i++) {
        long start = System.nanoTime();
        Process backend =
            applications.start(Applications.java("HttpBackend", "" + FreePort.next(), "register"));
        applications.awaitCall(
            "the balancer to have the instance", start, call -> call.text().equals("some"));
        applications.awaitPassing(1);
        CompletableFuture<Long> noticed =
            CompletableFuture.supplyAsync(() -> awaitNone(applications.callerPort()));
        LockSupport.parkNanos(SETTLE.toNanos());

        long kill = System.nanoTime();
        backend.destroyForcibly();
        long avoided =
            applications
                .awaitCall(
                    "the balancer to avoid the instance", kill, call -> call.text().equals("none"))
                .endNanos();
        balancer.add(Duration.ofNanos(avoided - kill).toMillis());
        watcher.add(Duration.ofNanos(noticed.join() - kill).toMillis());
      }
    }
    var rows = new LinkedHashMap<String, Measurement>();
    rows.put(": watcher", median(watcher));
    rows.put(": balancer", median(balancer));
    return rows;
  }

  /// Sends blocking queries until no instance is passing, and returns the time of that response.
  private static long awaitNone(int port) {
    String url = "http://127.0.0.1:" + port + Applications.PASSING + "&index=";
    try {
      for (String index = "0"; ; ) {
        URLConnection query = URI.create(url + index).toURL().openConnection();
        try (InputStream body = query.getInputStream()) {
          if (new String(body.readAllBytes(), UTF_8).strip().equals("[]")) {
            return System.nanoTime();
          }
        }
        index = query.getHeaderField("X-Consul-Index");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Measurement median(List<Long> millis) {
    List<Long> sorted = millis.stream().sorted().toList();
    double median = (sorted.get((KILLS - 1) / 2) + sorted.get(KILLS / 2)) / 2.0;
    return Measurement.of(median, "%.0f ms after the kill | | each: %s", median, millis);
  }
}
