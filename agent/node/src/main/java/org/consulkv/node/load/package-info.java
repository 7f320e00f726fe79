/// Reports the callers of all servers to operators, and the heaviest ones as metrics.
@NullMarked
package org.consulkv.node.load;

import org.jspecify.annotations.NullMarked;
