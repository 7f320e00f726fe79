/// Compiles discovery chains from routers, splitters and resolvers.
@NullMarked
package org.consulkv.server.mesh.chain;

import org.jspecify.annotations.NullMarked;
