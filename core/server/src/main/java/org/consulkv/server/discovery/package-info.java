/// Compiles discovery chains from routers, splitters and resolvers.
@NullMarked
package org.consulkv.server.discovery;

import org.jspecify.annotations.NullMarked;
