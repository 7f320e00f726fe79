package org.consulkv.server.cluster.operator;

import java.util.Map;
import org.consulkv.ports.StateMachine.SnapshotImage;
import org.consulkv.state.Snapshot;

/// Converts the state to and from the snapshot format of another product. An extension supplies it
/// to [SnapshotOperations#convertWith]. The methods may block, and fail with an `ApiException`.
public interface ForeignFormat {
  /// @param omitted the number of objects of each kind that the format cannot hold
  record Converted(SnapshotImage image, Map<String, Long> omitted) {}

  /// @param name of the format as the caller wrote it, which may be unknown
  /// @param force whether to accept that keys lose their TTLs and health checks
  Converted export(String name, Snapshot state, boolean force);

  /// Converts an upload to the native format if it has this one, and otherwise leaves it unchanged.
  ///
  /// @param present the state that the upload will replace
  /// @param force whether to accept the loss of settings that may restrict access
  /// @return reports what was omitted; runs if the restore succeeds
  Runnable convert(UploadedSnapshot received, Snapshot present, boolean force);
}
