/// The programs that use a simulated cluster, and judge its answers.
@NullMarked
package org.consulkv.simulator.workload;

import org.jspecify.annotations.NullMarked;
