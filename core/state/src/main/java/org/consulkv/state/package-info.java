/// The replicated state of a server: tables over persistent radix trees, read through snapshots and
/// changed only by commands from the log. Pure: no clock, randomness, IO or threads.
@NullMarked
package org.consulkv.state;

import org.jspecify.annotations.NullMarked;
