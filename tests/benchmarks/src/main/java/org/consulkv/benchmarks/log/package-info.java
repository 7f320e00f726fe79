/// Measures the replicated log without HTTP and state.
@NullMarked
package org.consulkv.benchmarks.log;

import org.jspecify.annotations.NullMarked;
