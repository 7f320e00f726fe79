/// A workload that overloads the servers, and the programs that must not suffer from it.
@NullMarked
package org.consulkv.simulator.workload.overload;

import org.jspecify.annotations.NullMarked;
