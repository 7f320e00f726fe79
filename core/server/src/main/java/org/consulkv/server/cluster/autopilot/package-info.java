/// Autopilot: the health of the servers, and which of them are members of the Raft group.
@NullMarked
package org.consulkv.server.cluster.autopilot;

import org.jspecify.annotations.NullMarked;
