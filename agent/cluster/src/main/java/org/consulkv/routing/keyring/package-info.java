/// The keys that encrypt gossip, in all pools of all datacenters.
@NullMarked
package org.consulkv.routing.keyring;

import org.jspecify.annotations.NullMarked;
