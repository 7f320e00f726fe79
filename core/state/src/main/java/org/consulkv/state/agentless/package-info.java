/// Service instances that are registered with the cluster, and not with an agent. They are ordinary
/// rows of the catalog on one virtual node. The tables here add what an agent would know: how their
/// checks run. `state.cascade` applies the commands.
@NullMarked
package org.consulkv.state.agentless;

import org.jspecify.annotations.NullMarked;
