package org.consulkv.rollout;

import java.util.List;
import java.util.function.UnaryOperator;
import org.consulkv.base.check.ExpiredOutput;
import org.consulkv.base.check.GraceOutput;
import org.consulkv.base.check.PresenceOutput;
import org.consulkv.base.check.RestartReason;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.jspecify.annotations.Nullable;

/// An instance of a service, as a rollout sees it.
///
/// @param createIndex that of its registration
/// @param problem the name and output of the check that decides the state; empty if it passes
/// @param publication null if it does not publish its configuration
/// @param isRestarting whether it is out of discovery for a change, and will come back
/// @param lacksVerdict whether it fails only by checks that are in their grace period, or have no
///   output, as before their first result
/// @param isAbsent whether the check of its process or of its node fails
/// @param isOutOfContact whether the cluster misses its heartbeats or its agent, which says nothing
///   of its program
/// @param failingIndex an index since which one of its checks has been failing; 0 if none fails
public record Instance(
    String node,
    String id,
    long createIndex,
    State state,
    String problem,
    @Nullable Publication publication,
    boolean isRestarting,
    boolean lacksVerdict,
    boolean isAbsent,
    boolean isOutOfContact,
    long failingIndex) {

  /// An instance that does not restart for a change.
  public Instance(
      String node,
      String id,
      long createIndex,
      State state,
      String problem,
      @Nullable Publication publication) {
    this(node, id, createIndex, state, problem, publication, false, false, false, false, 0);
  }

  /// Of the states of an instance's checks, the last in this list is the state of the instance.
  private static final List<State> PRECEDENCE =
      List.of(State.PASSING, State.WARNING, State.STARTING, State.FAILING, State.MAINTENANCE);

  /// The health of an instance.
  public enum State {
    PASSING,
    WARNING,

    /// Its program starts, or restarts for a change. It will soon be in another state.
    STARTING,

    /// An operator has taken it or its node out of discovery.
    MAINTENANCE,
    FAILING
  }

  /// Names the instance in messages. It is unique in a service.
  public String name() {
    return NodeNames.isVirtual(node) ? id : id + " on " + node;
  }

  /// Reads an element of `/v1/health/service/NAME`.
  public static Instance of(JsonObject entry) {
    JsonObject service = entry.object("Service");
    String id = service.text("ID");
    List<JsonObject> checks = entry.objects("Checks");
    boolean restarts = checks.stream().anyMatch(Instance::isRestart);
    State state = State.PASSING;
    String problem = "";
    Publication publication = null;
    boolean hasVerdict = false;
    boolean isAbsent = false;
    boolean isOutOfContact = false;
    long failingIndex = Long.MAX_VALUE;
    for (JsonObject check : checks) {
      if (check.text("CheckID").equals(Registrant.carrierId(id))) {
        publication = Publication.parse(check.text("Notes")).orElse(null);
      }
      State own = state(check, id, restarts);
      hasVerdict |= own == State.FAILING && isVerdict(check.text("Output"));
      isAbsent |= own == State.FAILING && !isProbe(check, id);
      isOutOfContact |= own == State.FAILING && missesContact(check, id);
      if (own == State.FAILING) {
        failingIndex = Math.min(failingIndex, check.number("ModifyIndex"));
      }
      if (PRECEDENCE.indexOf(own) > PRECEDENCE.indexOf(state)) {
        state = own;
        String output = check.text("Output").isBlank() ? check.text("Notes") : check.text("Output");
        problem = check.text("Name") + ": " + output.strip();
      }
    }
    String node = entry.object("Node").text("Node");
    return new Instance(
        node,
        id,
        service.number("CreateIndex"),
        state,
        problem,
        publication,
        restarts && state == State.STARTING,
        state == State.FAILING && !hasVerdict,
        isAbsent,
        isOutOfContact,
        state == State.FAILING ? failingIndex : 0);
  }

  /// Returns the instance with other names for the versions that it publishes.
  public Instance renamed(UnaryOperator<String> names) {
    return new Instance(
        node,
        id,
        createIndex,
        state,
        problem,
        publication == null ? null : publication.renamed(names),
        isRestarting,
        lacksVerdict,
        isAbsent,
        isOutOfContact,
        failingIndex);
  }

  private static boolean missesContact(JsonObject check, String serviceId) {
    String id = check.text("CheckID");
    String output = check.text("Output");
    return id.equals("serfHealth")
        || (id.equals("service:" + serviceId)
            && (ExpiredOutput.matches(output) || PresenceOutput.matches(output)));
  }

  private static boolean isVerdict(String output) {
    return !output.isEmpty() && !GraceOutput.matches(output);
  }

  private static boolean isProbe(JsonObject check, String serviceId) {
    return !check.text("ServiceID").isEmpty()
        && !check.text("CheckID").equals("service:" + serviceId);
  }

  Instance asStarting() {
    return new Instance(node, id, createIndex, State.STARTING, problem, publication);
  }

  /// Whether a check is the maintenance mode of a restart for a change.
  public static boolean isRestart(JsonObject check) {
    return isMaintenance(check) && RestartReason.matches(check.text("Notes"));
  }

  /// Whether a check stands for the maintenance mode of an instance or a node.
  public static boolean isMaintenance(JsonObject check) {
    String id = check.text("CheckID");
    return id.startsWith("_service_maintenance:") || id.equals("_node_maintenance");
  }

  /// During a restart the probes of the program fail, which means nothing. The check of the process
  /// and those of the node still show whether a process is there to finish the restart.
  private static State state(JsonObject check, String serviceId, boolean restarts) {
    if (isMaintenance(check)) {
      return isRestart(check) ? State.STARTING : State.MAINTENANCE;
    }
    return switch (check.text("Status")) {
      case "passing" -> State.PASSING;
      case "warning" -> State.WARNING;
      default ->
          (restarts && isProbe(check, serviceId)) || StartingOutput.matches(check.text("Output"))
              ? State.STARTING
              : State.FAILING;
    };
  }
}
