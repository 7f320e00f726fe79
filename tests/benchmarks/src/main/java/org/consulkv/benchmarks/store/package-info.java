/// JMH benchmarks of the state, run by `tests/benchmarks/store`.
@NullMarked
package org.consulkv.benchmarks.store;

import org.jspecify.annotations.NullMarked;
