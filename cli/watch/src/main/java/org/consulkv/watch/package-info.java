/// Watches and their handlers. `consul watch` and the `watches` of an agent's configuration both
/// use them, over the HTTP API, so that each type of watch is implemented once.
@NullMarked
package org.consulkv.watch;

import org.jspecify.annotations.NullMarked;
