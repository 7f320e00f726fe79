/// Follows data with blocking queries and streams.
@NullMarked
package org.consulkv.protocol.watch;

import org.jspecify.annotations.NullMarked;
