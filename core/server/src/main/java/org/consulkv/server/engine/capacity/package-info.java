/// Protects the heap: refuses writes before it is full.
@NullMarked
package org.consulkv.server.engine.capacity;

import org.jspecify.annotations.NullMarked;
