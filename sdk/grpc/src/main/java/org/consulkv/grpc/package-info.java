/// Resolves gRPC targets of the form `consul-kv:///service`.
@NullMarked
package org.consulkv.grpc;

import org.jspecify.annotations.NullMarked;
