/// Serves the client agents of HashiCorp Consul on the server port, in their own protocol.
@NullMarked
package org.consulkv.interop.rpc;

import org.jspecify.annotations.NullMarked;
