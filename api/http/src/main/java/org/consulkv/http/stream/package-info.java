/// Streams of results and of changes of keys (docs/guides/watches.md). The agent that the client is
/// connected to runs a loop of blocking reads, called polls, and turns their responses into events.
@NullMarked
package org.consulkv.http.stream;

import org.jspecify.annotations.NullMarked;
