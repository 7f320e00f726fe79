/// The faults that a simulation injects.
@NullMarked
package org.consulkv.simulator.fault;

import org.jspecify.annotations.NullMarked;
