package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.limits.memory.Account;
import org.junit.jupiter.api.Test;

class RegistrationBudgetTest {
  private final SimulatedAgent agent = new SimulatedAgent();
  private final RegistrationBudget budget =
      new RegistrationBudget(agent.state, new Account(1 << 20), 4096);

  @Test
  void refusesServicesUntilOthersAreRemoved() {
    register("a");
    register("b");
    assertThatThrownBy(() -> register("c")).hasMessageContaining("would use more than 1 MB");
    agent.registrations.deregisterService("a");
    register("c");
  }

  @Test
  void admitsAReplacementAtTheLimit() {
    register("a");
    for (int i = 0; i < 10; i++) {
      register("b");
    }
    assertThat(agent.state.services()).hasSize(2);
  }

  @Test
  void countsTheConnectionsOfProbes() {
    budget.admit(withChecks("{\"TTL\":\"1h\"}"));
    var probes = withChecks("{\"HTTP\":\"http://localhost\",\"Interval\":\"1h\"}");
    assertThatThrownBy(() -> budget.admit(probes)).hasMessageContaining("more than 1 MB");
  }

  private static List<ServiceDefinition> withChecks(String check) {
    String checks = (check + ",").repeat(99) + check;
    return List.of(SimulatedAgent.serviceOf("{\"Name\":\"a\",\"Checks\":[" + checks + "]}"));
  }

  @Test
  void limitsTheChecksOfOneRegistration() {
    String checks = "{\"TTL\":\"1h\"},".repeat(256) + "{\"TTL\":\"1h\"}";
    assertThatThrownBy(() -> agent.service("{\"Name\":\"a\",\"Checks\":[" + checks + "]}"))
        .hasMessageContaining("at most 256 checks");
    assertThat(agent.state.services()).isEmpty();
  }

  private void register(String name) {
    String json = "{\"Name\":\"" + name + "\",\"Address\":\"" + "a".repeat(200_000) + "\"}";
    budget.admit(List.of(SimulatedAgent.serviceOf(json)));
    agent.service(json);
  }
}
