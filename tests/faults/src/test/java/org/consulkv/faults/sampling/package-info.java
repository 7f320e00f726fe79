/// Runs a seeded sample of the long form within a time budget: `tests/run long-faults`.
@NullMarked
package org.consulkv.faults.sampling;

import org.jspecify.annotations.NullMarked;
