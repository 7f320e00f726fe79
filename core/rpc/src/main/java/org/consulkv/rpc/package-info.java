/// RPC between agents over TCP: concurrent calls share a connection, and each stream has a
/// connection of its own. [RpcConnections] is the client, [RpcServer] the server, and [Frame] the
/// wire format.
@NullMarked
package org.consulkv.rpc;

import org.jspecify.annotations.NullMarked;
