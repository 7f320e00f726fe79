/// Limits the rate of requests to a server.
@NullMarked
package org.consulkv.agent.limit;

import org.jspecify.annotations.NullMarked;
