package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.jspecify.annotations.Nullable;

/// Client agents join, die, leave and return, with the same data, name and address or with others.
/// An operator forces them to leave, and removes them from the catalog. [Guests] judges the result.
public final class NodeChurn implements Workload {
  private static final int MAX_RUNNING = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private @Nullable Guests guests;
  private int names;

  /// The rare situations of this workload.
  enum Situation {
    NODE_RETURNED_WITH_OTHER_NAME,
    NODE_RETURNED_AT_OTHER_ADDRESS,
    NODE_NAME_TAKEN_BY_OTHER_ID,
    RUNNING_NODE_DEREGISTERED
  }

  @Override
  public String rules() {
    return """
    node_prefix "guest" { policy = "write" }
    operator = "write"
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    var started = new Guests(operator);
    guests = started;
    callers.repeat(
        "churn",
        1,
        caller -> {
          step(caller, started);
          caller.sleep(caller.random().between(Duration.ofMillis(100), Duration.ofSeconds(15)));
        });
  }

  private void step(Caller caller, Guests guests) {
    SimulationRandom random = caller.random();
    if (guests.all().isEmpty() || (guests.running().size() < MAX_RUNNING && random.chance(0.2))) {
      guests.start(newName(), random.uuid().toString(), guests.newHost());
      return;
    }
    Node guest = random.pick(guests.all());
    Optional<AgentProcess> process = guest.process();
    if (process.isEmpty() && random.chance(0.25)) {
      String path = "/v1/agent/force-leave/" + guest + (random.chance(0.5) ? "?prune" : "");
      caller.send(random.pick(caller.cluster().nodes()), Request.put(path, ""), TIMEOUT);
    } else if (process.isEmpty()) {
      restart(caller, guests, guest);
    } else if (random.chance(0.2)) {
      Request request = Request.put("/v1/catalog/deregister", "{\"Node\":\"" + guest + "\"}");
      if (caller.send(request).isOk()) {
        caller.world().reached(Situation.RUNNING_NODE_DEREGISTERED);
      }
    } else if (random.chance(0.5)) {
      caller.world().trace().add(caller.name(), "kills " + guest);
      process.get().process().kill();
    } else {
      caller.world().trace().add(caller.name(), "stops " + guest);
      process.get().leave();
    }
  }

  private void restart(Caller caller, Guests guests, Node before) {
    SimulationRandom random = caller.random();
    boolean keepsData = random.chance(0.67);
    String name = keepsData && random.chance(0.33) ? newName() : before.name();
    String id = keepsData ? before.id() : random.uuid().toString();
    Host host = random.chance(0.33) ? guests.newHost() : before.host();
    if (guests.running().stream()
        .anyMatch(it -> it.name().equals(name) || it.id().equals(id) || it.host().equals(host))) {
      return;
    }
    if (!keepsData) {
      caller.world().reached(Situation.NODE_NAME_TAKEN_BY_OTHER_ID);
    } else if (!name.equals(before.name())) {
      caller.world().reached(Situation.NODE_RETURNED_WITH_OTHER_NAME);
    } else if (!host.equals(before.host())) {
      caller.world().reached(Situation.NODE_RETURNED_AT_OTHER_ADDRESS);
    }
    guests.start(name, id, host);
  }

  private String newName() {
    return "guest" + ++names;
  }

  @Override
  public void judge(Caller operator) {
    Objects.requireNonNull(guests).requireConvergence();
  }
}
