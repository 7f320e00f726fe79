/// Snapshots that the leader saves periodically.
@NullMarked
package org.consulkv.node.snapshot;

import org.jspecify.annotations.NullMarked;
