/// A fleet of agents in virtual time. docs/internals/benchmarks.md says which parts are real.
@NullMarked
package org.consulkv.benchmarks.simulation;

import org.jspecify.annotations.NullMarked;
