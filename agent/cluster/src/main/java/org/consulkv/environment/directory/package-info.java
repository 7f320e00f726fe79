/// The data directory of an agent: its lock, the node id, and the files that show whether a server
/// has lost its state.
@NullMarked
package org.consulkv.environment.directory;

import org.jspecify.annotations.NullMarked;
