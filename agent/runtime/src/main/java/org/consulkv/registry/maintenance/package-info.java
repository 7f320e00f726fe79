/// Switches the maintenance mode of any agent of the datacenter, for a request to the leader.
@NullMarked
package org.consulkv.registry.maintenance;

import org.jspecify.annotations.NullMarked;
