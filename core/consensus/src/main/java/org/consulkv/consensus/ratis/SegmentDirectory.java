package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import org.apache.ratis.server.raftlog.RaftLog;
import org.consulkv.base.file.DurableFiles;
import org.jspecify.annotations.Nullable;

/// Makes the name of a new segment durable before any of its entries is acknowledged.
///
/// Ratis 3.3.1 syncs only the file, and has no event for a new one. But its writer opens a new
/// stream for each, which is not public. The name of the file would not do: a truncation can delete
/// a segment, and the next entry then creates one with the same name.
///
/// Threading: confined to the thread that writes the log.
final class SegmentDirectory {
  private final Path group;
  private boolean parentsSynced;
  private @Nullable Writer writer;
  private @Nullable Object syncedStream;

  private record Writer(Object worker, Field stream) {}

  /// @param group the directory of the Raft group
  SegmentDirectory(Path group) {
    this.group = group;
  }

  /// Syncs the directory, unless that was done for the open segment already.
  ///
  /// @param log null while the server starts; every call then syncs
  @SuppressWarnings("ReferenceEquality") // a new segment has a new stream
  void syncIfChanged(@Nullable RaftLog log) throws IOException {
    Object stream = log == null ? null : openStream(log);
    if (stream != null && stream == syncedStream) {
      return;
    }
    DurableFiles.syncDirectory(group.resolve("current"));
    if (!parentsSynced) { // Ratis may have created the directories too
      DurableFiles.syncDirectory(group);
      DurableFiles.syncDirectory(group.resolve("..").normalize());
      parentsSynced = true;
    }
    syncedStream = stream;
  }

  private @Nullable Object openStream(RaftLog log) throws IOException {
    try {
      if (writer == null) {
        Object worker = OpenSegment.field(log, "fileLogWorker").get(log);
        writer = new Writer(worker, OpenSegment.field(worker, "out"));
      }
      return writer.stream().get(writer.worker());
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot access the open segment of the log", e);
    }
  }
}
