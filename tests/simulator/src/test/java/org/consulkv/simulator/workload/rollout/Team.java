package org.consulkv.simulator.workload.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.rollout.Settings.Effect;
import org.consulkv.state.kv.KvEntry;

/// The people and pipelines of a service, who write its keys and handle its instances in any order.
///
/// Threading: confined to the simulation's thread.
final class Team {
  /// A publication has room for nine refusals.
  private static final int MAX_VERSIONS = 8;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final String REASON = "by-the-operator";

  /// The value that `.now` has from before the instances started.
  static final String LAST_EMERGENCY = "last year";

  private final Caller caller;
  private final Caller operator;
  private final SimulationRandom random;
  private final Reader.Deployment deployment;
  private final List<Reader> readers;
  private final Contract contract;
  private final List<String> values = new ArrayList<>(List.of(Effect.GOOD.value(0)));
  private final List<GuardedRun> guards = new ArrayList<>();

  /// The instances that have had a maintenance. A late request of one could end a second.
  private final List<Reader> maintained = new ArrayList<>();

  /// The indexes before each step, to which it may roll back.
  private final List<Long> points = new ArrayList<>();

  /// The retries that an export may contain.
  private final List<KvEntry> retries = new ArrayList<>();

  private int versions;
  private int chores;

  /// @param operator has the management token
  Team(
      Caller caller,
      Caller operator,
      Reader.Deployment deployment,
      List<Reader> readers,
      Contract contract) {
    this.caller = caller;
    this.operator = operator;
    this.deployment = deployment;
    this.readers = readers;
    this.contract = contract;
    random = caller.random();
  }

  /// Each seed leaves out some kinds of steps. In the end, nothing stands in a rollout's way.
  void work() {
    List<Runnable> steps = new ArrayList<>(List.of(this::write, this::writeGuarded));
    steps.addAll(
        random.some(
            List.<Runnable>of(
                this::write,
                this::writeGuarded,
                this::comment,
                this::restart,
                this::addInstance,
                this::importOldExport,
                this::rollBack,
                () -> meanwhile(this::failChecks),
                () -> {
                  write();
                  meanwhile(this::failChecks);
                },
                () -> meanwhile(this::maintain),
                () -> meanwhile(this::lock),
                () -> meanwhile(this::fillDisk))));
    for (int i = random.between(6, 14); i > 0; i--) {
      points.add(contract.catalog().index());
      contract.catalog().key("..retry").ifPresent(retries::add);
      random.pick(steps).run();
      pause();
    }
    caller.await(
        "the chores", Duration.ofMinutes(5), () -> Optional.of("some").filter(_ -> chores > 0));
    guards.forEach(GuardedRun::interrupt);
    caller.await(
        "rule 5, that an interrupted guard ends",
        Duration.ofMinutes(5),
        () -> Optional.of("one runs").filter(_ -> guards.stream().anyMatch(GuardedRun::isRunning)));
  }

  private void pause() {
    caller.sleep(
        random.between(Duration.ofSeconds(1), Duration.ofSeconds(random.chance(0.5) ? 5 : 40)));
  }

  private void meanwhile(Runnable chore) {
    chores++;
    caller
        .process()
        .spawn(() -> {
          chore.run();
          chores--;
        });
  }

  private void announce(String step) {
    caller.world().trace().add(caller.name(), "STEP " + step);
  }

  /// A new value, the present one, or an earlier one.
  private String nextValue() {
    if (versions < MAX_VERSIONS && random.chance(0.65)) {
      Effect effect = random.chance(0.2) ? Effect.GOOD : random.pick(List.of(Effect.values()));
      values.add(effect.value(++versions));
      return values.getLast();
    }
    return random.chance(0.5) ? contract.catalog().value(Settings.FILE) : random.pick(values);
  }

  private void write() {
    put(Settings.FILE, nextValue());
  }

  /// Makes a new version with the effect of the present one.
  private void comment() {
    if (versions < MAX_VERSIONS) {
      put(Settings.NOTES, "comment " + ++versions);
    }
  }

  private void put(String name, String value) {
    announce("writes " + name + ": " + value);
    caller.send(Request.put("/v1/kv/" + Settings.PREFIX + name, value));
  }

  /// Writes a value with copies of the control keys. Other flags make `.now` a write.
  private void importOldExport() {
    String value = nextValue();
    announce("imports " + value);
    List<JsonObject> operations = new ArrayList<>();
    operations.add(set(Settings.FILE, value.getBytes(UTF_8), 0));
    operations.add(set(".now", LAST_EMERGENCY.getBytes(UTF_8), points.size()));
    if (!retries.isEmpty()) {
      KvEntry retry = random.pick(retries);
      operations.add(set("..retry", retry.valueBytes(), retry.flags()));
    }
    caller.send(Request.put("/v1/txn", JsonWriter.compact(operations)));
  }

  private static JsonObject set(String name, byte[] value, long flags) {
    JsonObject set = KvCalls.operation("set", Settings.PREFIX + name, value);
    return new JsonObject().put("KV", set.put("Flags", flags));
  }

  private void rollBack() {
    long point = random.pick(points);
    announce("rolls back to " + point);
    caller.send(Request.put("/v1/kv-rollback/" + Settings.PREFIX + "?recurse&at=" + point, ""));
  }

  /// A dependency of one instance or of all fails, whatever files they run.
  private void failChecks() {
    caller.sleep(random.between(Duration.ofMillis(1), Duration.ofSeconds(5)));
    List<Reader> hit = random.chance(0.6) ? List.copyOf(readers) : List.of(random.pick(readers));
    announce("fails the dependency of " + hit.stream().map(Reader::id).toList());
    caller.world().reached(Rollouts.Situation.DEPENDENCY_FAILED);
    hit.forEach(it -> it.failWith(_ -> true));
    pause();
    announce("repairs the dependency");
    hit.forEach(it -> it.failWith(_ -> false));
  }

  private void writeGuarded() {
    String value = nextValue();
    announce("writes with a guard: " + value);
    var guard = new GuardedRun(caller, "guard" + (guards.size() + 1), value, readers, contract);
    guards.add(guard);
    switch (random.between(1, 5)) {
      case 1 -> {
        pause();
        announce("kills the guard");
        guard.kill();
      }
      case 2 -> {
        pause();
        announce("interrupts the guard");
        guard.interrupt();
      }
      case 3 -> announce("leaves the guard running");
      default -> {
        for (int i = 0; i < 60 && guard.isRunning(); i++) {
          caller.sleep(Duration.ofSeconds(1));
        }
      }
    }
  }

  private void restart() {
    restart(random.pick(readers));
  }

  private void restart(Reader reader) {
    announce("restarts " + reader.id());
    reader.kill();
    caller.sleep(random.between(Duration.ofMillis(100), Duration.ofSeconds(10)));
    reader.start();
  }

  private void addInstance() {
    var reader = new Reader("rolled" + (readers.size() + 1), deployment, contract);
    announce("adds " + reader.id());
    readers.add(reader);
    reader.start();
  }

  private void fillDisk() {
    Reader reader = random.pick(readers);
    announce("fills the disk of " + reader.id());
    reader.disk().setFull(true);
    pause();
    announce("frees the disk of " + reader.id());
    reader.disk().setFull(false);
  }

  /// Holds a lock in the folder or on the guarded key, and ends it by destroying its session.
  private void lock() {
    String session =
        operator
            .retry(
                Request.put(
                    "/v1/session/create",
                    "{\"TTL\": \"60s\", \"NodeChecks\": [], \"LockDelay\": \"0s\"}"))
            .text();
    if (session.contains("\"ID\"")) {
      String id = Reply.json(session).path("ID").asString();
      String name = random.pick(List.of(".lock", Settings.FILE));
      announce("takes a lock on " + name);
      operator.send(
          Request.put(
              "/v1/kv/" + Settings.PREFIX + name + "?acquire=" + id,
              contract.catalog().value(name)));
      pause();
      operator.retry(Request.put("/v1/session/destroy/" + id, ""));
    }
  }

  /// Rule 6. A restore and the restart of the agent are no part of a rollout.
  private void maintain() {
    Reader reader = random.pick(readers);
    if (maintained.contains(reader)) {
      return;
    }
    maintained.add(reader);
    announce("begins the maintenance of " + reader.id());
    boolean isSettled = contract.catalog().instance(reader.id()).isPresent();
    long restore = caller.cluster().restoreIndex();
    Optional<AgentProcess> agent = reader.agent().process();
    boolean isOn = setMaintenance(reader, "true&reason=" + REASON).isOk();
    pause();
    if (random.chance(0.5)) {
      restart(reader);
    }
    pause();
    Reply checks = caller.send(reader.agent(), Request.get("/v1/agent/checks"), TIMEOUT);
    if (isOn
        && isSettled
        && checks.isOk()
        && restore == caller.cluster().restoreIndex()
        && agent.equals(reader.agent().process())) {
      String id = "_service_maintenance:" + reader.id();
      boolean isKept =
          checks.json().has(id)
              || contract.catalog().checks().stream().anyMatch(it -> it.id().equals(id));
      caller.world().check(isKept, "rule 6: the maintenance of %s has ended", reader.id());
      caller.world().reached(Rollouts.Situation.MAINTENANCE_KEPT);
    }
    announce("ends the maintenance of " + reader.id());
    caller.await(
        "the end of a maintenance",
        Duration.ofMinutes(5),
        () ->
            Optional.of(setMaintenance(reader, "false"))
                .filter(it -> !it.isOk() && it.status() != 404)
                .map(Reply::toString));
  }

  private Reply setMaintenance(Reader reader, String enable) {
    return caller.send(reader.agent(), reader.maintenance(enable), TIMEOUT);
  }
}
