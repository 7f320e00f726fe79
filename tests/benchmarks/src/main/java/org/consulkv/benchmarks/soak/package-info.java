/// Runs a cluster for a long time under mixed load and faults, and looks for leaks.
@NullMarked
package org.consulkv.benchmarks.soak;

import org.jspecify.annotations.NullMarked;
