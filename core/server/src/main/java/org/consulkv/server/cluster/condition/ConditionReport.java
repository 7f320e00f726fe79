package org.consulkv.server.cluster.condition;

import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.List;
import org.consulkv.net.Ascii;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.format.json.JsonMapping;

/// The condition of a server that is not healthy, for the API and the log.
///
/// @param awaited names of the voters without which the server cannot recover
public record ConditionReport(String node, Cause cause, String detail, List<String> awaited) {
  public static final JsonMapping<ConditionReport> JSON =
      JsonMapping.of(ConditionReport.class)
          .computed("State", TEXT, it -> word(it.cause().state()))
          .computed("Cause", TEXT, it -> word(it.cause()))
          .field("Detail")
          .field("Awaited")
          .computed("Advice", TEXT, ConditionReport::advice);

  public ConditionReport {
    awaited = List.copyOf(awaited);
  }

  /// The public name of a cause or a state, such as `hung-disk`.
  public static String word(Enum<?> constant) {
    return Ascii.lower(constant.name()).replace('_', '-');
  }

  /// The next step for the operator.
  public String advice() {
    if (!awaited.isEmpty()) {
      return "start or reconnect "
          + String.join(", ", awaited)
          + "; 'consul operator raft recover' would lose the acknowledged writes that are intact"
          + " only there";
    }
    return switch (cause) {
      case NONE -> "";
      case SLOW_DISK -> "move other programs off the disk, or replace it";
      case LOW_MEMORY -> "restart the server with a larger heap, or delete data";
      case HUNG_DISK, DISK_ERRORS ->
          "check the volume and the kernel's log; the server recovers when its disk works";
      case STUCK_APPLY -> "if this lasts, save the output of 'consul debug' and restart the server";
      case FULL_DISK ->
          "free some space or enlarge the volume; the server then recovers automatically";
      case DAMAGED_FILES, DIVERGED_STATE ->
          "keep its files; the server repairs itself while the other servers have a leader. If a"
              + " majority has corrupt data, 'consul operator raft recover' on an intact server"
              + " loses the writes that only those servers had";
      case FETCHING_STATE, LOST_LOG_END, REWRITING_FILES ->
          "keep the other servers running until the repair ends, and check the disk";
      case UNKNOWN -> "read the log of that server, which runs a later release";
    };
  }
}
