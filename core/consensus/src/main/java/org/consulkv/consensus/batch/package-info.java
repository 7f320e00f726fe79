/// Group commit (ADR 0680): [Batcher] collects commands in a [Batch], which [EntryCodec] encodes as
/// one log entry.
@NullMarked
package org.consulkv.consensus.batch;

import org.jspecify.annotations.NullMarked;
