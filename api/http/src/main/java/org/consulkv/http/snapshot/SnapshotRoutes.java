package org.consulkv.http.snapshot;

import static org.consulkv.server.format.json.JsonTypes.INT64;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Response.HeaderName;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiCall;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.server.cluster.migration.ConsulExport;
import org.consulkv.server.cluster.migration.ConversionReport;
import org.consulkv.server.cluster.operator.ScheduleStatus;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.format.json.JsonMapping;

/// `/v1/snapshot`: saves and restores the state as an archive, which is streamed in both
/// directions. The guards deny a request before its body is received.
///
/// @param spool directory for archives that are being received
public record SnapshotRoutes(ReadHandler reading, Path spool) {
  private static final Pattern CONSUL_FORMAT =
      Pattern.compile("consul(?:-1\\.([0-9]{1,2}))?(-detached)?");
  private static final HeaderName OMITTED = HeaderName.of("X-Consul-Snapshot-Omitted");
  private static final JsonMapping<ConversionReport> REPORT =
      JsonMapping.of(ConversionReport.class)
          .computed("Included", INT64.map(), ConversionReport::included)
          .computed("Omitted", INT64.map(), ConversionReport::omitted);

  public void addTo(Routes routes) {
    routes
        .at("/v1/snapshot")
        .on("GET", Guard.ACL_WRITE, this::save)
        .on("PUT", Guard.ACL_WRITE, this::restore)
        .with(Route.Trait.STREAMS_BODY);
    // Not a parameter of /v1/snapshot: Consul would ignore it and restore the snapshot.
    routes
        .at("/v1/snapshot/follow")
        .on("PUT", Guard.ACL_WRITE, this::follow)
        .with(Route.Trait.STREAMS_BODY);
    routes
        .at("/v1/internal/ui/snapshot-schedule")
        .on("GET", Guard.byOperation("operator:read"), SnapshotRoutes::schedule)
        .answeredBy(Route.Scope.LEADER);
  }

  private static void schedule(ApiCall call) {
    call.respond(new ScheduleStatus.Get(), ScheduleStatus.JSON);
  }

  private void save(ApiCall call) {
    // The only parameter of reads that this endpoint supports is `stale`; others are ignored.
    Consistency consistency = call.query().has("stale") ? Consistency.STALE : Consistency.DEFAULT;
    ReadOptions options = new ReadOptions(consistency, 0, Duration.ZERO);
    var save = new SnapshotOperations.Save(target(call.query().first("format")));
    call.api().routing().require(call);
    reading.afterBarrier(
        call, options, () -> call.run(save, export -> send(call, options, export)));
  }

  private static Optional<ConsulExport.Target> target(String format) {
    if (format.isEmpty() || format.equals("native")) {
      return Optional.empty();
    }
    Matcher parts = CONSUL_FORMAT.matcher(format);
    if (!parts.matches()) {
      throw ApiCall.badRequest("format must be native or consul");
    }
    int minor =
        parts.group(1) == null
            ? ConsulExport.Target.DEFAULT.minor()
            : Integer.parseInt(parts.group(1));
    return Optional.of(new ConsulExport.Target(minor, parts.group(2) != null));
  }

  private void send(ApiCall call, ReadOptions options, SnapshotOperations.Export export) {
    Response reply = call.reply(200).header(Response.CONTENT_TYPE, "application/x-gzip");
    if (!export.omitted().isEmpty()) {
      var lines = new StringJoiner(" | ");
      export.omitted().forEach((what, count) -> lines.add(count + " " + what));
      reply.header(OMITTED, lines.toString());
    }
    reading.queryHeaders(reply, options, export.archive().meta().index());
    call.send(reply.longBody(export.archive()::writeTo).uncompressed());
  }

  private static boolean flag(ApiCall call, String name) {
    return switch (call.query().value(name).orElse("false")) {
      case "", "true" -> true;
      case "false" -> false;
      default -> throw ApiCall.badRequest(name + " must be true or false");
    };
  }

  private void restore(ApiCall call) {
    boolean force = flag(call, "force");
    call.run(new SnapshotOperations.Restore(archive(call), spool, force), _ -> call.ok());
  }

  private void follow(ApiCall call) {
    boolean overwrite = flag(call, "overwrite");
    call.respond(new SnapshotOperations.Follow(archive(call), spool, overwrite), REPORT);
  }

  private static InputStream archive(ApiCall call) {
    call.api().routing().require(call);
    return call.exchange().bodyStream();
  }
}
