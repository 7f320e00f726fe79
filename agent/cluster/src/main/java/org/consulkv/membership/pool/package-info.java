/// Membership in the gossip pools: joining and leaving them, and the servers found there. The only
/// package that uses the gossip module.
@NullMarked
package org.consulkv.membership.pool;

import org.jspecify.annotations.NullMarked;
