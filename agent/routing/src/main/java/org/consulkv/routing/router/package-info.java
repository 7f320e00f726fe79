/// Calls to other agents: choice of the server, retries while none can answer, and rate limits.
@NullMarked
package org.consulkv.routing.router;

import org.jspecify.annotations.NullMarked;
