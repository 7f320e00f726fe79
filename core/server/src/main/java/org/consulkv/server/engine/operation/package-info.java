/// The one way for a caller to read or change the replicated state. HTTP, DNS and the calls between
/// agents translate a request into an [org.consulkv.server.engine.operation.Operation], and the
/// [org.consulkv.server.engine.gateway.Gateway] validates, authorizes, runs, filters and audits it.
@NullMarked
package org.consulkv.server.engine.operation;

import org.jspecify.annotations.NullMarked;
