/// The other servers of the datacenter: their membership, and calls to them.
@NullMarked
package org.consulkv.server.peer;

import org.jspecify.annotations.NullMarked;
