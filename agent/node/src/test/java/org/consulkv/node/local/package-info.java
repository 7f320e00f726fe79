@NullMarked
package org.consulkv.node.local;

import org.jspecify.annotations.NullMarked;
