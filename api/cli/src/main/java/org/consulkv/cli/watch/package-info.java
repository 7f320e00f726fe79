/// `consul watch`, and the watches of an agent's configuration.
///
/// The agent's own `watches` use this code too, over its HTTP API, so that each type of watch is
/// implemented once.
@NullMarked
package org.consulkv.cli.watch;

import org.jspecify.annotations.NullMarked;
