/// The subset of MessagePack that the gossip protocol and Consul's snapshots use.
///
/// `msgpack-core` is not used: it needs `sun.misc.Unsafe`, and by default writes the newer format,
/// which Serf refuses.
@NullMarked
package org.consulkv.base.msgpack;

import org.jspecify.annotations.NullMarked;
