/// `consul rtt`, which estimates round-trip times from network coordinates.
@NullMarked
package org.consulkv.cli.coordinate;

import org.jspecify.annotations.NullMarked;
