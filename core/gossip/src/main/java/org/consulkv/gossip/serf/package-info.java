/// Serf's additions to the membership protocol: intents, tags, user events, queries, the keyring,
/// and removing members that are gone. Step functions without clock, randomness, IO or threads.
@NullMarked
package org.consulkv.gossip.serf;

import org.jspecify.annotations.NullMarked;
