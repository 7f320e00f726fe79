/// Remote operations: an agent's own calls to the servers, on both sides.
@NullMarked
package org.consulkv.routing.operation;

import org.jspecify.annotations.NullMarked;
