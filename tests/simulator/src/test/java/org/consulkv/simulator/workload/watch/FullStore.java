package org.consulkv.simulator.workload.watch;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.workload.Caller;

/// Gives the servers little memory, and fills it with keys and its reserve with checks. The failure
/// of a check must still arrive, and one alert must say that the store is full (ADR 0194).
///
/// Threading: confined to the simulation's thread.
public final class FullStore {
  private static final String NODE = "filler";
  private static final long ROOM_BYTES = 512 << 10;
  private static final int MAX_WRITES = 2000;

  /// In this time, the leader learns the capacities of the others.
  private static final Duration REPORTS = Duration.ofSeconds(15);

  private final Caller operator;
  private int writes;

  public FullStore(Caller operator) {
    this.operator = operator;
  }

  /// Runs a whole episode, while the watches of the receiver run.
  public static void judge(Caller operator, AlertReceiver receiver) {
    var store = new FullStore(operator);
    store.fill();
    store.awaitFailure(receiver);
    store.awaitOneAlert(receiver);
    store.free();
  }

  public void fill() {
    operator.require(check("victim", "passing", ""));
    long used =
        operator.cluster().servers().stream()
            .flatMap(it -> it.server().stream())
            .mapToLong(it -> it.capacity().used())
            .max()
            .orElseThrow();
    servers().forEach(it -> it.limitStore(used + used / 8 + ROOM_BYTES));
    operator.sleep(REPORTS);
    writeKeys();
    for (String notes : List.of("x".repeat(4096), "")) {
      writeUntilRefused(number -> check("filler" + number, "passing", notes));
    }
  }

  /// Writes keys until one is refused.
  public void writeKeys() {
    for (String value : List.of("x".repeat(32 << 10), "x".repeat(1024), "")) {
      writeUntilRefused(number -> Request.put("/v1/kv/filler/" + number, value));
    }
  }

  private void writeUntilRefused(IntFunction<Request> write) {
    Reply reply;
    do {
      reply = operator.send(write.apply(++writes));
      operator.world().check(writes < MAX_WRITES, "the store does not become full: %s", reply);
    } while (!reply.text().contains("nearly full"));
  }

  /// Fails a check that was registered before the store was full.
  public void awaitFailure(AlertReceiver receiver) {
    operator.require(check("victim", "critical", "x".repeat(1024)));
    await(
        "the failure in a full store",
        () -> receiver.rows().stream().anyMatch(row -> row.text("CheckID").equals("victim")));
  }

  public void awaitOneAlert(AlertReceiver receiver) {
    await("the alert about the full store", () -> alerts(receiver) > 0);
    operator.world().check(alerts(receiver) == 1, "the full store was reported repeatedly");
  }

  public static long alerts(AlertReceiver receiver) {
    return receiver.rowsOfKind("storage").stream().map(row -> row.number("ID")).distinct().count();
  }

  public void free() {
    servers().forEach(AgentProcess::unlimitStore);
    operator.require(Request.delete("/v1/kv/filler/?recurse"));
    operator.require(Request.put("/v1/catalog/deregister", "{\"Node\":\"" + NODE + "\"}"));
    operator.sleep(REPORTS);
  }

  private void await(String goal, BooleanSupplier isReached) {
    operator.await(
        goal,
        Duration.ofMinutes(2),
        () -> isReached.getAsBoolean() ? Optional.empty() : Optional.of("it has not arrived"));
  }

  private Stream<AgentProcess> servers() {
    return operator.cluster().servers().stream().flatMap(it -> it.process().stream());
  }

  private static Request check(String name, String status, String notes) {
    return Request.put(
        "/v1/catalog/register",
        """
        {"Node":"%s","Address":"10.1.0.10","Check":{"Name":"%s","Status":"%s","Notes":"%s"}}
        """
            .formatted(NODE, name, status, notes));
  }
}
