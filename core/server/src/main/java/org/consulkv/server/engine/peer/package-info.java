/// The other servers of the datacenter: their membership, and calls to them.
@NullMarked
package org.consulkv.server.engine.peer;

import org.jspecify.annotations.NullMarked;
