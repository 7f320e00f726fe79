/// A fleet of agents in virtual time. tests/benchmarks/README.md says which parts are real.
@NullMarked
package org.consulkv.benchmarks.simulation;

import org.jspecify.annotations.NullMarked;
