package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;

/// Closes the segment to which Ratis appends, so that it can be purged.
///
/// Ratis 3.3.1 closes a segment only if it is full, a new term begins, or a snapshot is installed.
/// An election would interrupt the cluster, so this takes the two steps of
/// `SegmentedRaftLog.onSnapshotInstalled`, which are not public. The next entry starts a new
/// segment. None is started here, because an empty one would survive the installation of a snapshot
/// and then expect the wrong index.
final class OpenSegment {
  private OpenSegment() {}

  /// Closes the open segment if it starts at or before this entry. Its file is renamed later.
  static void closeIfItHas(RaftLog raftLog, long index) throws IOException {
    var log = (SegmentedRaftLog) raftLog;
    try (var _ = log.writeLock()) {
      if (!log.isOpened()) {
        return;
      }
      Object cache = field(log, "cache").get(log);
      Object worker = field(log, "fileLogWorker").get(log);
      Method close = method(worker, "closeLogSegment", LogSegment.class);
      Method roll = method(cache, "rollOpenSegment", boolean.class);
      Object open = method(cache, "getOpenSegment").invoke(cache);
      if (open != null
          && (boolean) method(open, "hasEntries").invoke(open)
          && (long) method(open, "getStartIndex").invoke(open) <= index) {
        close.invoke(worker, open);
        roll.invoke(cache, false);
      }
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot close the open segment of the log", e);
    }
  }

  /// Returns a private field of an object of Ratis.
  static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static Method method(Object owner, String name, Class<?>... parameters)
      throws NoSuchMethodException {
    Method method = owner.getClass().getDeclaredMethod(name, parameters);
    method.setAccessible(true);
    return method;
  }
}
