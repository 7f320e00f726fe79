@NullMarked
package org.consulkv.node.lifecycle;

import org.jspecify.annotations.NullMarked;
