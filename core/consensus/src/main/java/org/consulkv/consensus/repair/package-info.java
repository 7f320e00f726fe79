/// Replaces damaged files (ADR 0611). [Scrubber] verifies the files of a running server, and
/// rewrites them from its memory. If a server cannot start from its files, [PeerRepair] fetches the
/// leader's state with [StateTransfer].
@NullMarked
package org.consulkv.consensus.repair;

import org.jspecify.annotations.NullMarked;
