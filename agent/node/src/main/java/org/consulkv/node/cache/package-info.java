/// Caches answers of servers for clients that accept cached ones.
@NullMarked
package org.consulkv.node.cache;

import org.jspecify.annotations.NullMarked;
