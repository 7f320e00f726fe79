/// The operations on network coordinates, which are written in batches.
@NullMarked
package org.consulkv.server.coordinate;

import org.jspecify.annotations.NullMarked;
