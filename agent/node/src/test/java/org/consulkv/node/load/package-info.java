/// Tests of the metrics of callers.
@NullMarked
package org.consulkv.node.load;

import org.jspecify.annotations.NullMarked;
