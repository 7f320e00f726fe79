/// Tests of real processes under faults; see `docs/internals/faults.md`.
@NullMarked
package org.consulkv.faults;

import org.jspecify.annotations.NullMarked;
