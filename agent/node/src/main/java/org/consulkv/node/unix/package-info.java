/// Functions of Linux that Java does not offer, called through the C library.
@NullMarked
package org.consulkv.node.unix;

import org.jspecify.annotations.NullMarked;
