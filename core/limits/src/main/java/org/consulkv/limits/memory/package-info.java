/// The plan of the heap, and the accounts that enforce it.
@NullMarked
package org.consulkv.limits.memory;

import org.jspecify.annotations.NullMarked;
