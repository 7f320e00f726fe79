/// Network coordinates, which estimate round-trip times between nodes.
@NullMarked
package org.consulkv.membership.coordinate;

import org.jspecify.annotations.NullMarked;
