/// Streams the health of services to Consul's agents over gRPC, from blocking reads of the API.
@NullMarked
package org.consulkv.interop.rpc.subscribe;

import org.jspecify.annotations.NullMarked;
