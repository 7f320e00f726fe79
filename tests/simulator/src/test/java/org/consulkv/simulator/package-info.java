/// Runs a whole cluster on one thread, in virtual time, from a seed.
@NullMarked
package org.consulkv.simulator;

import org.jspecify.annotations.NullMarked;
