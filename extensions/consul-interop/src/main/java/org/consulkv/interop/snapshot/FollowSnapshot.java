package org.consulkv.interop.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.consulkv.base.text.FoldedName;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.cluster.operator.SnapshotOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.state.Snapshot;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.RestoreCommand;

/// Like [SnapshotOperations.Restore], for a snapshot of a Consul cluster that continues to run; see
/// [ConsulImport.Target]. Also fails if clients have changed something here since the previous
/// copy.
///
/// @param overwrite whether to discard such changes instead
public record FollowSnapshot(InputStream archive, Path spool, boolean overwrite)
    implements SnapshotOperations.OnArchive<ConversionReport> {
  @Override
  public ConversionReport runBlocking(SnapshotOperations snapshots, Context context)
      throws IOException {
    try (archive) {
      Snapshot present = context.store().snapshot();
      Set<String> members =
          context.capability(ClusterMembers.class).members().stream()
              .filter(ClusterMember::isAlive)
              .map(member -> FoldedName.fold(member.name()))
              .collect(Collectors.toSet());
      KeyEncryption encryption = context.capability(ConsulFormat.class).encryption();
      var target = new ConsulImport.Target(present, true, members, encryption);
      return snapshots
          .replaceState(
              context.caller(),
              archive,
              spool,
              /* requiresUndo= */ false,
              received ->
                  ConsulFormat.convertFor(target, received, false)
                      .orElseThrow(() ->
                          new ApiException(
                              ErrorKind.BAD_REQUEST,
                              "the snapshot does not have the format of HashiCorp Consul")),
              report -> {
                CopyGuard.contents(CopyGuard.lostChanges(present, report.keptTables()))
                    .forEach(report::overwrite);
                return new RestoreCommand.Copy(overwrite, report.keptTables(), present.index());
              })
          .converted();
    }
  }
}
