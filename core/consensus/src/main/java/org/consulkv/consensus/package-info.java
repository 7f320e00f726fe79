/// The replicated log: group commit, Apache Ratis and its files, snapshots, membership and
/// linearizable reads.
///
/// [RatisLog] is the implementation of `ports.ReplicatedLog` for servers, [InMemoryLog] the one for
/// `-dev`. A command passes through [Batcher], [RatisSupervisor] and [RatisNode] to Ratis, and
/// after commit through [RatisStateMachine] to [Replica]. [LogReplicator] sends entries to
/// followers, [ReadIndex] confirms reads, and [SnapshotScheduler] truncates the log.
@NullMarked
package org.consulkv.consensus;

import org.jspecify.annotations.NullMarked;
