/// Consul's protocol on the server port: first bytes, the multiplexer, calls and snapshots.
@NullMarked
package org.consulkv.interop.rpc.transport;

import org.jspecify.annotations.NullMarked;
