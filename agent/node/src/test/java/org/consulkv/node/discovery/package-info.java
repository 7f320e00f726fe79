@NullMarked
package org.consulkv.node.discovery;

import org.jspecify.annotations.NullMarked;
