package org.consulkv.http.cluster.snapshot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.StringJoiner;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Response.HeaderName;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.route.SafetySnapshotHeader;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.cluster.operator.ScheduleStatus;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.engine.log.Consistency;

/// `/v1/snapshot`: saves and restores the state as an archive, which is streamed in both
/// directions. The guards deny a request before its body is received.
///
/// @param spool directory for archives that are being received
public record SnapshotRoutes(ReadHandler reading, Path spool) {

  private static final HeaderName OMITTED = HeaderName.of("X-Consul-Snapshot-Omitted");

  public void addTo(Routes routes) {
    routes
        .at("/v1/snapshot")
        .on("GET", RouteGuard.ACL_WRITE, this::save)
        .describe("saveSnapshot", "Save a snapshot of the state", ApiType.BYTES)
        .takes(Parameter.STALE, Parameter.FORMAT_SNAPSHOT, Parameter.FORCE)
        .documentsHeader("X-Consul-Index")
        .on("PUT", RouteGuard.ACL_WRITE, this::restore)
        .describe("restoreSnapshot", "Restore the state from a snapshot")
        .takes(Parameter.FORCE, Parameter.REQUIRE_UNDO)
        .documentsBody(ApiType.BYTES)
        .documentsHeader(SafetySnapshotHeader.NAME)
        .with(Route.Trait.STREAMS_BODY);

    routes
        .at("/v1/internal/ui/snapshot-schedule")
        .on("GET", RouteGuard.LEFT_TO_OPERATION, SnapshotRoutes::schedule)
        .describe(
            "uiReadSnapshotSchedule", "Read the results of scheduled snapshots", ApiType.OBJECT)
        .documentsPermission("operator:read");
  }

  private static void schedule(ApiRequest request) {
    request.respond(new ScheduleStatus.Get(), ScheduleStatus.JSON);
  }

  private void save(ApiRequest request) {
    // The only parameter of reads that this endpoint supports is `stale`; others are ignored.
    Consistency consistency =
        request.query().has(Parameter.STALE) ? Consistency.STALE : Consistency.DEFAULT;
    ReadOptions options = new ReadOptions(consistency, 0, Duration.ZERO);
    var save =
        new SnapshotOperations.Save(
            request.query().first(Parameter.FORMAT_SNAPSHOT), flag(request, Parameter.FORCE));
    var source = OutputBudget.Shared.ofState(OutputBudget.PROCESS.stateMark());
    reading.run(
        request, options, save, (export, answered) -> send(request, answered, export, source));
  }

  private void send(
      ApiRequest request,
      ReadOptions options,
      SnapshotOperations.Export export,
      OutputBudget.Shared source) {
    Response reply = request.reply(200).header(Response.CONTENT_TYPE, "application/x-gzip");
    if (!export.omitted().isEmpty()) {
      var lines = new StringJoiner(" | ");
      export.omitted().forEach((what, count) -> lines.add(count + " " + what));
      reply.header(OMITTED, lines.toString());
    }
    reading.queryHeaders(reply, options, export.archive().meta().index());
    request.send(reply.longBody(export.archive()::writeTo, source).uncompressed());
  }

  /// Reads a parameter that is absent, empty, `true` or `false`.
  public static boolean flag(ApiRequest request, Parameter name) {
    return switch (request.query().value(name).orElse("false")) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw ApiRequest.badRequest(name + " must be true or false");
    };
  }

  private void restore(ApiRequest request) {
    boolean force = flag(request, Parameter.FORCE);
    boolean requiresUndo = request.query().isOn(Parameter.REQUIRE_UNDO);
    request.run(
        new SnapshotOperations.Restore(request.exchange().bodyStream(), spool, force, requiresUndo),
        previous -> request.send(SafetySnapshotHeader.add(request.reply(200), previous)));
  }
}
