/// Vivaldi network coordinates, which estimate the round-trip time between any two members.
@NullMarked
package org.consulkv.gossip.coordinate;

import org.jspecify.annotations.NullMarked;
