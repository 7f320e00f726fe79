@NullMarked
package org.consulkv.node.event;

import org.jspecify.annotations.NullMarked;
