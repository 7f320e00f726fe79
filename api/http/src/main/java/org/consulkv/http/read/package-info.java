/// Answers reads: consistency, blocking queries, caching, headers, and response bodies that are
/// encoded once for all clients with the same query.
@NullMarked
package org.consulkv.http.read;

import org.jspecify.annotations.NullMarked;
