@NullMarked
package org.consulkv.node.sync;

import org.jspecify.annotations.NullMarked;
