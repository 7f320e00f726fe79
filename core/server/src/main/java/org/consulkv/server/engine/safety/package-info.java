/// The snapshots that a leader saves before it destroys many keys or the whole state.
@NullMarked
package org.consulkv.server.engine.safety;

import org.jspecify.annotations.NullMarked;
