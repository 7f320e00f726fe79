/// Interfaces to the environment and values that most modules need: clock, timers, randomness, the
/// replicated log, bytes, invariants and limits.
@NullMarked
package org.consulkv.ports;

import org.jspecify.annotations.NullMarked;
