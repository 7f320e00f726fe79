/// The replicated log. [RatisLog] implements `ports.ReplicatedLog` for servers, and assembles the
/// packages below; [InMemoryLog] implements it for `-dev`.
///
/// Each package uses only those that follow it:
///
/// - `health` notices that this server is degraded, and hands over its leadership.
/// - `supervisor` keeps a Ratis server running.
/// - `repair` finds damaged files at run time, and replaces them.
/// - `ratis` adapts one Ratis server to this project.
/// - `election` and `read` add to Raft: rules for votes, fast failover, and linearizable reads.
/// - `replica` applies entries, takes snapshots and truncates the log.
/// - `storage` knows the files, and decides whether they can be used.
/// - `batch` puts commands into entries.
/// - `peer` describes the other servers, and calls them without Ratis.
/// - `config` has the settings.
///
/// A command passes through `Batcher`, `RatisSupervisor` and `RatisNode` to Ratis, and after its
/// commit through `RatisStateMachine` to `Replica`.
///
/// Other modules use this package and `config`, and besides them only `RaftPeerFilter` and
/// `LogRecovery`. Every other public type is public for the packages of this module.
@NullMarked
package org.consulkv.consensus;

import org.jspecify.annotations.NullMarked;
