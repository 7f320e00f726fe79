/// The one way for a caller to read or change the replicated state. HTTP, DNS and the calls of
/// agents translate a request into an operation, and pass it to the
/// [org.consulkv.server.engine.gateway.Gateway].
@NullMarked
package org.consulkv.server.engine.gateway;

import org.jspecify.annotations.NullMarked;
