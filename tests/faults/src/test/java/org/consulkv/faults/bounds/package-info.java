/// The largest, deepest and most repetitive input for everything that a server offers.
@NullMarked
package org.consulkv.faults.bounds;

import org.jspecify.annotations.NullMarked;
