/// The adapter to Apache Ratis, with the workarounds of core/consensus/ratis-defects.md.
///
/// Start at [RatisNode], which is one Ratis server from start to close. Ratis calls back into
/// [RatisStateMachine] to apply entries, [RatisLogAppender] to replicate them, and [RaftTransport]
/// to send messages. [RaftRpc] has the port and the connections, and outlives a Ratis server.
@NullMarked
package org.consulkv.consensus.ratis;

import org.jspecify.annotations.NullMarked;
