@NullMarked
package org.consulkv.node.cluster;

import org.jspecify.annotations.NullMarked;
