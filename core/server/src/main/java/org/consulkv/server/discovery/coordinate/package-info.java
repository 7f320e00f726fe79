/// The operations on network coordinates, which are written in batches.
@NullMarked
package org.consulkv.server.discovery.coordinate;

import org.jspecify.annotations.NullMarked;
