@NullMarked
package org.consulkv.node.cache;

import org.jspecify.annotations.NullMarked;
