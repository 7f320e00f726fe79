/// The key-value store: entries, locks and tombstones.
@NullMarked
package org.consulkv.state.kv;

import org.jspecify.annotations.NullMarked;
