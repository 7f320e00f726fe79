/// Service instances that are registered with the cluster, and not with an agent: the operations
/// behind an agent's registration routes, and the leader's work for them.
@NullMarked
package org.consulkv.server.discovery.agentless;

import org.jspecify.annotations.NullMarked;
