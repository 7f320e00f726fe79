/// Writes to the key-value store, lock delays and the removal of tombstones.
@NullMarked
package org.consulkv.server.kv;

import org.jspecify.annotations.NullMarked;
