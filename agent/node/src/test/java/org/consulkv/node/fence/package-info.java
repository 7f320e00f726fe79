@NullMarked
package org.consulkv.node.fence;

import org.jspecify.annotations.NullMarked;
