/// Lets the real clients run in a simulation: their transport and their clock.
@NullMarked
package org.consulkv.simulator.client;

import org.jspecify.annotations.NullMarked;
