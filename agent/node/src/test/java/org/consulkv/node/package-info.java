@NullMarked
package org.consulkv.node;

import org.jspecify.annotations.NullMarked;
