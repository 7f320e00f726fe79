/// Configuration of what clients use: HTTP, DNS, the UI, keys and watches, with their limits and
/// caches.
@NullMarked
package org.consulkv.config.api;

import org.jspecify.annotations.NullMarked;
