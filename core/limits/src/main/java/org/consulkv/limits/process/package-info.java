/// The threads and the memory that an agent gets from its process.
@NullMarked
package org.consulkv.limits.process;

import org.jspecify.annotations.NullMarked;
