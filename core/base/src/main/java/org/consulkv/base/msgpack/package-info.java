/// The subset of MessagePack that the gossip protocol and Consul's snapshots use.
@NullMarked
package org.consulkv.base.msgpack;

import org.jspecify.annotations.NullMarked;
