/// The choice of servers, and what all calls between agents share: their frame, errors and limits.
@NullMarked
package org.consulkv.routing.router;

import org.jspecify.annotations.NullMarked;
