/// Limits the rate of requests to a server.
@NullMarked
package org.consulkv.node.limit;

import org.jspecify.annotations.NullMarked;
