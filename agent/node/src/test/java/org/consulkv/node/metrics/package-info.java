@NullMarked
package org.consulkv.node.metrics;

import org.jspecify.annotations.NullMarked;
