/// Saves the cache's views in the data directory, so that an agent can serve stale answers after a
/// restart.
@NullMarked
package org.consulkv.cache.saved;

import org.jspecify.annotations.NullMarked;
