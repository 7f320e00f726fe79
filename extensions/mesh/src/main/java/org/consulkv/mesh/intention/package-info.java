/// Intentions: which service may call which. They are stored as configuration entries.
@NullMarked
package org.consulkv.mesh.intention;

import org.jspecify.annotations.NullMarked;
