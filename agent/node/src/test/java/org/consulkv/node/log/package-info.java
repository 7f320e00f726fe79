@NullMarked
package org.consulkv.node.log;

import org.jspecify.annotations.NullMarked;
