/// Membership and failure detection: SWIM with the extensions of Lifeguard, as step functions
/// without clock, randomness, IO or threads.
@NullMarked
package org.consulkv.gossip.swim;

import org.jspecify.annotations.NullMarked;
