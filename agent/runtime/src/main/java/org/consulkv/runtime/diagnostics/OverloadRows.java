package org.consulkv.runtime.diagnostics;

import java.util.List;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.server.Server;
import org.consulkv.server.cluster.activity.ReportOverload;
import org.consulkv.server.engine.load.CallerRates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the overloads of a server to the leader, for the activity log. Those of client agents get
/// no rows, because one overload of the servers can cause thousands of them.
///
/// Threading: immutable.
public record OverloadRows(Server server, Cluster cluster) {
  public static final RemoteOperation<?, ?> OPERATION =
      RemoteOperation.action(OverloadCalls.REPORT)
          .with(RemoteOperation.Trait.TRUSTS_SERVERS)
          .shortResult();

  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  /// The recent callers of the server.
  public List<CallerRates> callers() {
    return server.load().rates();
  }

  /// A failure is not retried, because the row may have been added.
  public void add(OverloadMonitor.Episode episode) {
    var report =
        new ReportOverload(
            server.config().nodeName(),
            episode.start().toEpochMilli(),
            episode.end().toEpochMilli(),
            episode.summary());
    AsyncErrors.whenDone(
        cluster.execute(report, ""),
        (_, failure) -> {
          if (failure != null) {
            LOG.atWarn()
                .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
                .log("cannot record the overload in the activity log");
          }
        });
  }
}
