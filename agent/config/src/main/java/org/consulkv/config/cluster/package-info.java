/// Configuration of the agent as a member of a cluster: its name, addresses and ports, gossip,
/// joining and Raft.
@NullMarked
package org.consulkv.config.cluster;

import org.jspecify.annotations.NullMarked;
