/// The files of the log: segments, snapshots, copies of the vote and the members, and free space.
///
/// Start at [LogDirectory], which decides before each start of Ratis whether the files can be used
/// (ADR 0611). [LogRecovery] replaces the members in the files of a stopped server.
@NullMarked
package org.consulkv.consensus.storage;

import org.jspecify.annotations.NullMarked;
