/// Linearizable reads without a log entry: [ReadIndex] determines the entry that a read must wait
/// for (ADR 0121).
@NullMarked
package org.consulkv.consensus.read;

import org.jspecify.annotations.NullMarked;
