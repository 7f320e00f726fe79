package org.consulkv.faults.workload;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.testkit.machine.Await;

/// Services that one client registers with its agent, each once, and deregisters in its next step.
/// The catalog must follow. Consul's agents are left out: they may need their periodic sync.
final class AgentServices implements AdditionWorkload {
  /// Covers a call that times out and the pause before its retry.
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final String name;
  private final Map<String, Boolean> expected = new TreeMap<>();
  private int steps;

  AgentServices(String caller) {
    name = "local-" + caller;
  }

  @Override
  public void step(WorkloadClient caller) {
    String id = name + "-" + steps / 2;
    boolean registers = steps++ % 2 == 0;
    if (!registers && expected.remove(id) == null) {
      return; // The outcome of the registration is unknown.
    }
    Answer answer =
        registers
            ? caller
                .client()
                .put(
                    "/v1/agent/service/register",
                    "{\"ID\": \"%s\", \"Name\": \"%s\"}".formatted(id, name))
            : caller.client().put("/v1/agent/service/deregister/" + id, "");
    if (answer instanceof Answer.Reply reply && reply.status() == 200) {
      expected.put(id, registers);
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    Await.until(
        TIMEOUT,
        () -> wrong(client).isEmpty(),
        () -> "the catalog follows the agent for " + wrong(client));
  }

  private Map<String, Boolean> wrong(Client client) {
    Map<String, Boolean> wrong = new TreeMap<>(expected);
    if (client.get("/v1/catalog/service/" + name) instanceof Answer.Reply reply
        && reply.status() == 200) {
      wrong
          .entrySet()
          .removeIf(entry -> reply.body().contains('"' + entry.getKey() + '"') == entry.getValue());
    }
    return wrong;
  }
}
