/// The choice of servers, and what all calls between agents share: reply headers, errors, limits.
@NullMarked
package org.consulkv.routing.router;

import org.jspecify.annotations.NullMarked;
