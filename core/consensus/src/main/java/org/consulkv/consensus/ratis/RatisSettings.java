package org.consulkv.consensus.ratis;

import static org.apache.ratis.server.RaftServerConfigKeys.Log;
import static org.apache.ratis.server.RaftServerConfigKeys.Rpc;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.consulkv.consensus.config.LogLimits;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.storage.LogSegment;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.limits.memory.HeapShare;

/// All settings of Ratis 3.3.1 that this project depends on, each with its reason. Check them again
/// with every upgrade of Ratis.
final class RatisSettings {
  private static final int MIB = 1 << 20;
  private static final int CACHED_CLOSED_SEGMENTS = 2;

  private static final TimeDuration NEVER = TimeDuration.valueOf(3650, TimeUnit.DAYS);

  private RatisSettings() {}

  /// @param soleVoter true if no other server has a vote
  /// @param entryBytes see [EntryCapacity]
  static RaftProperties of(RatisLogConfig config, boolean soleVoter, int entryBytes) {
    var properties = new RaftProperties();
    storage(properties, config);
    log(properties, config, entryBytes);
    elections(properties, config, soleVoter);
    transport(properties);
    return properties;
  }

  private static void storage(RaftProperties properties, RatisLogConfig config) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(config.directory().toFile()));
    // The default is below /tmp.
    RaftServerConfigKeys.setRemovedGroupsDir(
        properties, config.directory().resolve("removed").toFile());
    // Snapshots are taken by SnapshotScheduler, off the apply thread.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    // Drop all entries that a snapshot covers. Entries for slow followers are kept by
    // RatisNode.purge, whose limit may change at run time.
    Log.setPurgeUptoSnapshotIndex(properties, true);
    // Snapshots are rare, so purge after each.
    Log.setPurgeGap(properties, 1);
  }

  private static void log(RaftProperties properties, RatisLogConfig config, int entryBytes) {
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(entryBytes));
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryBytes + 1024));
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf(LogSegment.PREALLOCATED_BYTES));
    // Only whole segments are purged, and open ones are cached: small segments limit disk and heap
    // usage.
    long segmentBytes = HeapShare.LOG_CACHE.bytes() / (CACHED_CLOSED_SEGMENTS + 1);
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segmentBytes));
    Log.setSegmentCacheNumMax(properties, CACHED_CLOSED_SEGMENTS);
    Log.setSegmentCacheSizeMax(
        properties, SizeInBytes.valueOf(CACHED_CLOSED_SEGMENTS * segmentBytes));
    // It would write an additional entry for every commit; the commit index is recovered without
    // it.
    Log.setLogMetadataEnabled(properties, false);
    // By default, a follower passes each request through two more threads, and syncs it before it
    // writes the next one. RaftReceiver already passes requests one at a time.
    Log.setAppendEntriesComposeEnabled(properties, false);
    // Do not use Log.setAsyncFlushEnabled: it acknowledges entries whose flush failed.
    Log.setUnsafeFlushEnabled(properties, !config.fsync());
    // The state machine stores no data of its own. RatisStateMachine.flush measures syncs this way.
    Log.StateMachineData.setSync(properties, false);
    // A damaged log must stop the node; LogFiles has truncated an unfinished write by then.
    Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
    // Ratis keeps replies for retries of the same call; no call is made twice here.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
  }

  private static void elections(
      RaftProperties properties, RatisLogConfig config, boolean soleVoter) {
    int min = RatisLogConfig.electionMillis(config.raftMultiplier());
    Rpc.setTimeoutMin(properties, millis(min));
    Rpc.setTimeoutMax(properties, millis(2 * min));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, config.preVote());
    // A sole voter need not wait for a leader.
    Rpc.setFirstElectionTimeoutMin(properties, millis(soleVoter ? 5 : min));
    Rpc.setFirstElectionTimeoutMax(properties, millis(soleVoter ? 10 : 2 * min));
    // A flush may take long; a lost connection is detected by heartbeats of RpcConnection.
    Rpc.setRequestTimeout(properties, TimeDuration.valueOf(5, TimeUnit.SECONDS));
    // A new server may need long for its first answer while classes are loaded and compiled. By
    // default, a silence of a few election timeouts ends this and every further attempt to add it.
    RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(15, TimeUnit.SECONDS));
    // By default, a server that was paused for a minute (SIGSTOP, a suspended machine) closes
    // itself.
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
  }

  /// Ratis uses one setting both for the pause of the process after which a leader steps down and
  /// for the time during which a leader that lost its majority does not start an election; another
  /// one both for the pause that is logged as a warning and for the delay after which a follower
  /// may still start an election. The first use of each is read by the outer server, which is
  /// created first, the second one by the server of the group. A pause is no reason to step down:
  /// reads confirm leadership with the other servers, and a sole voter has none.
  static void setForOuterServer(RaftProperties properties) {
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, NEVER);
  }

  /// See [#setForOuterServer].
  static void setForGroupServer(RaftProperties properties) {
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
        properties, Rpc.timeoutMax(properties));
    RaftServerConfigKeys.setSleepDeviationThreshold(properties, Rpc.timeoutMin(properties));
  }

  /// The [EntryCapacity] with which a server was started.
  static int entryCapacity(RaftProperties properties) {
    return Log.Appender.bufferByteLimit(properties).getSizeInt();
  }

  /// Timeout of requests to other servers.
  static Duration requestTimeout(RaftProperties properties) {
    return Duration.ofMillis(Rpc.requestTimeout(properties).toLong(TimeUnit.MILLISECONDS));
  }

  private static void transport(RaftProperties properties) {
    RaftConfigKeys.Rpc.setType(properties, new RaftRpcType());
    Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(SnapshotFiles.PART_BYTES));
  }

  /// Limit of messages between servers: an entry is sent in one message.
  static int messageBytes(LogLimits limits) {
    return 2 * entryBytes(limits) + MIB;
  }

  /// The longest entry that a server with these limits proposes.
  static int entryBytes(LogLimits limits) {
    int lengths = 5 * limits.entryCommands();
    int addedByRatis = 4096;
    return Math.max(limits.commandBytes(), limits.entryBytes()) + lengths + addedByRatis;
  }

  private static TimeDuration millis(int value) {
    return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
  }
}
