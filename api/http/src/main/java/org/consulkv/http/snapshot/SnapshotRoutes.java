package org.consulkv.http.snapshot;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Response.HeaderName;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.log.Consistency;
import org.consulkv.server.operator.SnapshotArchive;
import org.consulkv.server.operator.SnapshotOperations;

/// `/v1/snapshot`: saves and restores the state as an archive, which is streamed in both
/// directions.
public final class SnapshotRoutes {
  private static final HeaderName OMITTED = HeaderName.of("X-Consul-Snapshot-Omitted");

  private final ReadHandler reading;
  private final SnapshotOperations snapshots;
  private final RequestRouting routing;
  private final Path spool;
  private final Executor mayBlock;

  /// @param spool directory for archives that are being received
  /// @param mayBlock runs blocking work
  public SnapshotRoutes(
      ReadHandler reading,
      SnapshotOperations snapshots,
      RequestRouting routing,
      Path spool,
      Executor mayBlock) {
    this.reading = reading;
    this.snapshots = snapshots;
    this.routing = routing;
    this.spool = spool;
    this.mayBlock = mayBlock;
  }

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
  }

  private void save(ApiCall call) {
    // The only parameter of reads that this endpoint supports is `stale`; others are ignored.
    Consistency consistency = call.query().has("stale") ? Consistency.STALE : Consistency.DEFAULT;
    ReadOptions options = new ReadOptions(consistency, 0, Duration.ZERO);
    Runnable save =
        switch (call.query().first("format")) {
          case "", "native" ->
              () ->
                  call.follow(
                      CompletableFuture.supplyAsync(snapshots::save, mayBlock),
                      archive -> send(call, options, archive, Map.of()));
          case "consul" ->
              () ->
                  call.follow(
                      CompletableFuture.supplyAsync(snapshots::saveForConsul, mayBlock),
                      export -> send(call, options, export.archive(), export.report().omitted()));
          default -> throw ApiCall.badRequest("format must be native or consul");
        };
    routing.require(call);
    reading.afterBarrier(call, options, save);
  }

  private void send(
      ApiCall call, ReadOptions options, SnapshotArchive archive, Map<String, Long> omitted) {
    Response reply = call.reply(200).header(Response.CONTENT_TYPE, "application/x-gzip");
    if (!omitted.isEmpty()) {
      var lines = new StringJoiner(" | ");
      omitted.forEach((what, count) -> lines.add(count + " " + what));
      reply.header(OMITTED, lines.toString());
    }
    reading.queryHeaders(reply, options, archive.meta().index());
    call.send(reply.longBody(archive::writeTo).uncompressed());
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
    call.follow(
        receive(
            call,
            body -> {
              snapshots.restore(body, spool, force);
              return true;
            }),
        _ -> call.ok());
  }

  private void follow(ApiCall call) {
    boolean overwrite = flag(call, "overwrite");
    call.follow(
        receive(call, body -> snapshots.follow(body, spool, overwrite)),
        report ->
            call.json(json -> {
              json.writeStartObject();
              counts(json, "Included", report.included());
              counts(json, "Omitted", report.omitted());
              json.writeEndObject();
            }));
  }

  private static void counts(JsonGenerator json, String name, Map<String, Long> counts)
      throws IOException {
    json.writeObjectFieldStart(name);
    for (Map.Entry<String, Long> count : counts.entrySet()) {
      json.writeNumberField(count.getKey(), count.getValue());
    }
    json.writeEndObject();
  }

  private <T> CompletableFuture<T> receive(ApiCall call, Function<InputStream, T> reader) {
    routing.require(call);
    InputStream body = call.exchange().bodyStream();
    return CompletableFuture.supplyAsync(
        () -> {
          try (body) {
            return reader.apply(body);
          } catch (IOException e) {
            throw new UncheckedIOException("failed to close a request body", e);
          }
        },
        mayBlock);
  }
}
