/// Snapshots that the leader saves periodically.
@NullMarked
package org.consulkv.agent.snapshot;

import org.jspecify.annotations.NullMarked;
