package org.consulkv.simulator.workload.watch;

import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.jspecify.annotations.Nullable;

/// The servers share a watch of all failures, while checks fail and the receiver is sometimes away.
/// Each failure in the activity log must arrive, and first arrivals must be in order. One may be
/// missing only after a restore or its eviction, with a notice of a gap (ADR 0920).
public final class SharedAlerts implements Workload {
  private @Nullable AlertReceiver receiver;
  private long startId;
  private int failures;

  private enum Situation {
    ALERT_REPEATED,
    MISSING_LEADER_REPORTED,
    RESTORED_POSITION_REPORTED
  }

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return """
    node_prefix "" { policy = "read" }
    service_prefix "" { policy = "read" }
    session_prefix "" { policy = "read" }
    operator = "read"
    key_prefix "_watches/alerts/" { policy = "write" }
    node "alerting" { policy = "write" }
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    var started = new AlertReceiver(operator.cluster(), callers.token());
    receiver = started;
    started.startWatches();
    operator.await(
        "the first position",
        Duration.ofMinutes(1),
        () ->
            Optional.of("none")
                .filter(_ ->
                    !operator
                        .retry(Request.get("/v1/kv/" + AlertReceiver.KEYS + "position"))
                        .isOk()));
    startId =
        operator.require(Request.get("/v1/activity?latest&limit=1")).json().path("Next").asLong();
    callers.repeat("alert-supervisor", 1, _ -> started.startWatches());
    callers.repeat("alert-source", 1, caller -> caller.send(failure(++failures)));
    callers.repeat(
        "alert-receiver",
        1,
        caller -> {
          boolean isAway = caller.random().chance(0.3);
          started.setUnreachableFrom(_ -> isAway);
          caller.sleep(caller.random().between(Duration.ofSeconds(1), Duration.ofSeconds(20)));
          started.setUnreachableFrom(_ -> false);
        });
  }

  /// Registers a check that has failed.
  public static Request failure(int number) {
    return Request.put(
        "/v1/catalog/register",
        """
        {"Node":"alerting","Address":"10.1.0.9",
         "Check":{"Name":"c%d","Status":"critical","Output":"down"}}
        """
            .formatted(number));
  }

  @Override
  public void judge(Caller operator) {
    AlertReceiver alerts = Objects.requireNonNull(receiver);
    alerts.startWatches();
    operator.require(failure(++failures));
    JsonNode log = readLog(operator);
    long lastRestore =
        log.path("Rows")
            .valueStream()
            .filter(row -> row.path("Kind").asText().equals("restore"))
            .mapToLong(row -> row.path("ID").asLong())
            .max()
            .orElse(0);
    List<Long> expected =
        log.path("Rows")
            .valueStream()
            .filter(row -> row.path("Failure").asBoolean() && row.path("Key").asText().isEmpty())
            .map(row -> row.path("ID").asLong())
            .toList();
    // With a short max_age, rows are evicted even while the sender catches up.
    Supplier<List<Long>> missing =
        () -> {
          boolean hasGap = !alerts.rowsOfKind("gap").isEmpty();
          Set<Long> retained =
              readLog(operator)
                  .path("Rows")
                  .valueStream()
                  .map(row -> row.path("ID").asLong())
                  .collect(toSet());
          Set<Long> arrived = Set.copyOf(ids(alerts));
          return expected.stream()
              .filter(id -> !arrived.contains(id))
              .filter(id -> !hasGap || (id >= lastRestore && retained.contains(id)))
              .toList();
        };
    operator.await(
        "the alerts",
        Duration.ofMinutes(2),
        () ->
            Optional.of(missing.get())
                .filter(ids -> !ids.isEmpty())
                .map(ids -> ids + " are missing"));
    alerts.stop();

    World world = operator.world();
    List<Long> first = ids(alerts).stream().distinct().toList();
    world.check(
        first.equals(first.stream().sorted().toList()), "alerts are out of order: %s", first);
    boolean hasGap = !alerts.rowsOfKind("gap").isEmpty();
    boolean hasEvicted = readLog(operator).path("Gap").asBoolean();
    world.check(!hasGap || lastRestore != 0 || hasEvicted, "a gap without a cause was reported");
    if (first.size() < ids(alerts).size()) {
      world.reached(Situation.ALERT_REPEATED);
    }
    if (!alerts.rowsOfKind("no-leader").isEmpty()) {
      world.reached(Situation.MISSING_LEADER_REPORTED);
    }
    if (hasGap && lastRestore != 0) {
      world.reached(Situation.RESTORED_POSITION_REPORTED);
    }
    operator.sleep(Duration.ofSeconds(15));
  }

  private JsonNode readLog(Caller operator) {
    return operator.require(Request.get("/v1/activity?limit=10000&after=" + startId)).json();
  }

  private static List<Long> ids(AlertReceiver alerts) {
    return alerts.rows().stream().map(row -> row.number("ID")).filter(id -> id > 0).toList();
  }
}
