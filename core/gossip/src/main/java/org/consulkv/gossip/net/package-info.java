/// The driver of the protocol: sockets and timers on one Netty event loop.
@NullMarked
package org.consulkv.gossip.net;

import org.jspecify.annotations.NullMarked;
