/// Functions of Linux that Java does not offer, called through the C library.
@NullMarked
package org.consulkv.telemetry.unix;

import org.jspecify.annotations.NullMarked;
