package org.consulkv.runtime.server;

import java.util.Set;
import java.util.concurrent.Executor;
import org.consulkv.base.collection.HashTables;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.condition.ServerConditions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs one line whenever the cause of this server's condition changes, or the voters that it waits
/// for. Another detail alone, such as a new measurement, causes none.
///
/// Threading: confined to the log's thread for listeners. Lines are written on the executor,
/// because the log file may be on the disk that hangs.
final class ConditionLog {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  private final ServerConditions conditions;
  private final Executor inOrder;
  private ServerCondition last = ServerCondition.HEALTHY;
  private Set<String> lastAbsent = Set.of();

  private ConditionLog(ServerConditions conditions, Executor inOrder) {
    this.conditions = conditions;
    this.inOrder = inOrder;
  }

  static void start(ServerConditions conditions, Executor inOrder) {
    conditions.health().onChange(new ConditionLog(conditions, inOrder)::changed);
  }

  private void changed(ServerCondition now) {
    ServerCondition before = last;
    last = now;
    Set<String> absent = HashTables.copyOf(conditions.absent(now));
    if (now.cause() != before.cause() || !absent.equals(lastAbsent)) {
      lastAbsent = absent;
      inOrder.execute(() -> write(before, now));
    }
  }

  private void write(ServerCondition before, ServerCondition now) {
    if (now.isHealthy()) {
      LOG.atInfo()
          .addKeyValue("previous_condition", ConditionReport.word(before.cause()))
          .log("this server is healthy again");
      return;
    }
    ConditionReport report = conditions.describe(conditions.self(), now);
    if (!report.awaited().isEmpty()) {
      line(Level.ERROR, report)
          .addKeyValue("awaited", String.join(",", report.awaited()))
          .log("this server may have lost acknowledged writes, waiting for other voters");
    } else if (now.state() == ServerCondition.State.DAMAGED) {
      line(Level.ERROR, report).log("this server has corrupt data and does not serve it");
    } else if (now.state() == ServerCondition.State.REPAIRING) {
      line(Level.WARN, report).log("this server is repairing corrupt data");
    } else {
      line(Level.WARN, report).log("this server is degraded");
    }
  }

  private static LoggingEventBuilder line(Level level, ConditionReport report) {
    return LOG.atLevel(level)
        .addKeyValue("condition", ConditionReport.word(report.cause()))
        .addKeyValue("detail", report.detail())
        .addKeyValue("advice", report.advice());
  }
}
