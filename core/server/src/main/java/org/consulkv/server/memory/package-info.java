/// Protects the heap: refuses writes before it is full.
@NullMarked
package org.consulkv.server.memory;

import org.jspecify.annotations.NullMarked;
