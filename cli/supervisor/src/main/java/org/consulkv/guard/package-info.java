/// Writes keys, watches services, and undoes the write if it harms them.
@NullMarked
package org.consulkv.guard;

import org.jspecify.annotations.NullMarked;
