/// The limits on messages, connections, waiting queries and caches.
@NullMarked
package org.consulkv.dns.limit;

import org.jspecify.annotations.NullMarked;
