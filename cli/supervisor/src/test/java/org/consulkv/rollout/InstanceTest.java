package org.consulkv.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.base.check.RestartReason;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.rollout.Instance.State;
import org.junit.jupiter.api.Test;

class InstanceTest {
  private static final String PROCESS = "service:web1";
  private static final String PROBE = "service:web1:2";

  private final JsonObject restart =
      check("_service_maintenance:web1", "critical", "").put("Notes", RestartReason.TEXT);

  @Test
  void readsThePublicationAndTheWorstCheck() {
    var published = Publication.of("c/", "p", true, new Revision("a", 3), 1);

    assertThat(
            instance(
                check(PROBE, "critical", "500\n"),
                check(PROCESS, "warning", "slow"),
                check(Registrant.carrierId("web1"), "passing", "")
                    .put("Notes", published.toNotes())))
        .isEqualTo(new Instance("n", "web1", 5, State.FAILING, PROBE + ": 500", published));
  }

  @Test
  void aProgramThatStartsDoesNotFail() {
    assertThat(instance(check(PROCESS, "critical", StartingOutput.TEXT)).state())
        .isEqualTo(State.STARTING);
  }

  @Test
  void aRestartExcusesProbesButNeitherTheProcessNorTheNode() {
    JsonObject node = check("serfHealth", "critical", "").put("ServiceID", "");

    assertThat(instance(restart, check(PROBE, "critical", "")).state()).isEqualTo(State.STARTING);
    assertThat(instance(restart, check(PROCESS, "critical", "")).state()).isEqualTo(State.FAILING);
    assertThat(instance(restart, node).state()).isEqualTo(State.FAILING);
  }

  @Test
  void maintenanceHidesAFailure() {
    assertThat(
            instance(check("_node_maintenance", "critical", ""), check(PROBE, "critical", ""))
                .state())
        .isEqualTo(State.MAINTENANCE);
  }

  private static JsonObject check(String id, String status, String output) {
    return new JsonObject()
        .put("CheckID", id)
        .put("Name", id)
        .put("ServiceID", "web1")
        .put("Status", status)
        .put("Output", output);
  }

  private static Instance instance(JsonObject... checks) {
    return Instance.of(
        new JsonObject()
            .put("Node", new JsonObject().put("Node", "n"))
            .put("Service", new JsonObject().put("ID", "web1").put("CreateIndex", 5))
            .put("Checks", List.of(checks)));
  }
}
