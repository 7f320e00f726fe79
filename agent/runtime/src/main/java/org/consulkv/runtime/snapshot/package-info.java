/// Snapshots that the leader saves periodically.
@NullMarked
package org.consulkv.runtime.snapshot;

import org.jspecify.annotations.NullMarked;
