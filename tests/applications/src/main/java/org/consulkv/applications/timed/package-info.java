/// The callers that `tests/benchmarks/run applications` starts and times.
@NullMarked
package org.consulkv.applications.timed;

import org.jspecify.annotations.NullMarked;
