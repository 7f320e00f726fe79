package org.consulkv.server.cluster.operator;

import static org.consulkv.server.format.json.JsonTypes.DURATION;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.jspecify.annotations.Nullable;

/// The scheduled snapshots of one server.
///
/// @param interval zero if there is no schedule
/// @param last the latest attempt since the server started
/// @param files the newest files, newest first, as of the start or the latest interval
public record ScheduleStatus(
    String node,
    Duration interval,
    int retain,
    String directory,
    @Nullable Attempt last,
    List<File> files) {
  public static final ScheduleStatus OFF =
      new ScheduleStatus("", Duration.ZERO, 0, "", null, List.of());

  public static final JsonMapping<ScheduleStatus> JSON =
      JsonMapping.of(ScheduleStatus.class)
          .field("Node")
          .field("Interval", DURATION)
          .field("Retain")
          .field("Directory")
          .field(
              "Last",
              JsonMapping.of(Attempt.class).field("Time", TIME).field("Error"),
              FieldOption.NULLABLE)
          .field(
              "Files",
              JsonMapping.of(File.class).field("Name").field("Bytes").field("Time", TIME).list());

  /// An attempt to save a snapshot.
  ///
  /// @param error empty if it succeeded
  public record Attempt(Instant time, String error) {}

  /// A complete snapshot, and the time of its last modification.
  public record File(String name, long bytes, Instant time) {}

  /// Returns the status of the server that runs the operation.
  public record Get() implements Action<ScheduleStatus> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public CompletableFuture<ScheduleStatus> run(Context context) {
      return CompletableFuture.completedFuture(
          context.capability(SnapshotOperations.class).schedule());
    }
  }
}
