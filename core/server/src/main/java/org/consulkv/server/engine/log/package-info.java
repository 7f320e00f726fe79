/// Access to the replicated log: proposes commands, and waits until the state is recent enough to
/// read.
@NullMarked
package org.consulkv.server.engine.log;

import org.jspecify.annotations.NullMarked;
