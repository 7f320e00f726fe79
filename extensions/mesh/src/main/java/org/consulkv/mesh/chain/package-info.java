/// Compiles discovery chains from routers, splitters and resolvers.
@NullMarked
package org.consulkv.mesh.chain;

import org.jspecify.annotations.NullMarked;
