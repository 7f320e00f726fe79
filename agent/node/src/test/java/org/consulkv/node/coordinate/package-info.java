@NullMarked
package org.consulkv.node.coordinate;

import org.jspecify.annotations.NullMarked;
