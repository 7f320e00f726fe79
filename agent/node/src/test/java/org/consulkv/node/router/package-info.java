@NullMarked
package org.consulkv.node.router;

import org.jspecify.annotations.NullMarked;
