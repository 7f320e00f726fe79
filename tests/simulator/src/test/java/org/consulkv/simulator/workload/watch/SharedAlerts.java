package org.consulkv.simulator.workload.watch;

import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.util.HashSet;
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
import org.consulkv.simulator.workload.watch.AlertReceiver.Mode;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The servers share a watch of all failures, while checks fail and the receiver vanishes,
/// throttles or refuses. Each failure in the activity log must arrive, and first arrivals must be
/// in order. A notice may stand only for a row that the receiver never accepts. One may be missing
/// only after a restore or its eviction, with a notice of a gap (ADR 0920).
public final class SharedAlerts implements Workload {
  /// Each delays the later rows.
  private static final int MAX_BLOCKED_ROWS = 3;

  private @Nullable AlertReceiver receiver;
  private int blockedRows;
  private boolean wasProhibited;
  private long startId;
  private int failures;

  private enum Disturbance {
    NONE,
    VANISH,
    THROTTLE,
    ARCHIVE,
    PROHIBIT,
    BLOCK_A_ROW
  }

  private enum Situation {
    ALERT_REPEATED,
    REFUSED_ROW_NAMED,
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
    callers.repeat("alert-receiver", 1, caller -> disturb(started, caller));
  }

  private void disturb(AlertReceiver alerts, Caller caller) {
    switch (caller.random().pick(List.of(Disturbance.values()))) {
      case NONE -> {}
      case VANISH -> alerts.setUnreachableFrom(_ -> true);
      case THROTTLE -> alerts.setMode(Mode.THROTTLING);
      case ARCHIVE -> alerts.setMode(Mode.ARCHIVED);
      case PROHIBIT -> {
        // Two such outages with only a notice between them look like the refusal of a row.
        alerts.setMode(wasProhibited ? Mode.WORKING : Mode.PROHIBITED);
        wasProhibited = true;
      }
      case BLOCK_A_ROW -> {
        if (blockedRows++ < MAX_BLOCKED_ROWS) {
          caller.send(failure(++failures, AlertReceiver.BLOCKED_TEXT));
        }
      }
    }
    caller.sleep(caller.random().between(Duration.ofSeconds(1), Duration.ofSeconds(20)));
    alerts.setUnreachableFrom(_ -> false);
    alerts.setMode(Mode.WORKING);
    caller.sleep(caller.random().between(Duration.ofMillis(1), Duration.ofSeconds(10)));
  }

  /// Registers a check that has failed.
  public static Request failure(int number) {
    return failure(number, "down");
  }

  public static Request failure(int number, String output) {
    return Request.put(
        "/v1/catalog/register",
        """
        {"Node":"alerting","Address":"10.1.0.9",
         "Check":{"Name":"c%d","Status":"critical","Output":"%s"}}
        """
            .formatted(number, output));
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
            .filter(row -> row.path("Kind").asString().equals("restore"))
            .mapToLong(row -> row.path("ID").asLong())
            .max()
            .orElse(0);
    List<Long> expected =
        log.path("Rows")
            .valueStream()
            .filter(row -> row.path("Failure").asBoolean() && row.path("Key").asString().isEmpty())
            .map(row -> row.path("ID").asLong())
            .toList();
    Set<String> blocked =
        log.path("Rows")
            .valueStream()
            .filter(row -> row.path("Reason").asString().contains(AlertReceiver.BLOCKED_TEXT))
            .map(row -> row.path("ID").asString())
            .collect(toSet());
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
          Set<Long> arrived = new HashSet<>(ids(alerts));
          alerts.rowsOfKind("undelivered").stream()
              .map(notice -> notice.text("To"))
              .filter(blocked::contains)
              .forEach(id -> arrived.add(Long.valueOf(id)));
          return expected.stream()
              .filter(id -> !arrived.contains(id))
              .filter(id -> !hasGap || (id >= lastRestore && retained.contains(id)))
              .toList();
        };
    operator.await(
        "the alerts",
        Duration.ofMinutes(4),
        () ->
            Optional.of(missing.get())
                .filter(ids -> !ids.isEmpty())
                .map(ids -> ids + " are missing"));
    FullStore.judge(operator, alerts);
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
    if (!alerts.rowsOfKind("undelivered").isEmpty()) {
      world.reached(Situation.REFUSED_ROW_NAMED);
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
