/// Additions to the elections of Raft. The package `ratis` connects them to a Ratis server.
///
/// [Eligibility] and [Ballot] keep elections safe when a voter has lost the end of its log (ADR
/// 0611). [CrashDetector] and [EarlyElection] replace a crashed leader before the election timeout
/// (ADR 0830).
@NullMarked
package org.consulkv.consensus.election;

import org.jspecify.annotations.NullMarked;
