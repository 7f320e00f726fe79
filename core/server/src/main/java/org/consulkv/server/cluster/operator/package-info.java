/// Operations for operators: the Raft configuration and snapshots.
@NullMarked
package org.consulkv.server.cluster.operator;

import org.jspecify.annotations.NullMarked;
