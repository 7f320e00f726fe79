/// The keys that encrypt gossip, in all pools of all datacenters.
@NullMarked
package org.consulkv.node.keyring;

import org.jspecify.annotations.NullMarked;
