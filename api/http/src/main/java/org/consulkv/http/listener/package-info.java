/// The HTTP/1.1 server: sockets, connections, pipelining, bodies, limits and encoding of responses.
/// Independent of Consul's endpoints.
@NullMarked
package org.consulkv.http.listener;

import org.jspecify.annotations.NullMarked;
