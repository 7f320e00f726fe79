/// Limits of the number of connections.
@NullMarked
package org.consulkv.limits.connections;

import org.jspecify.annotations.NullMarked;
