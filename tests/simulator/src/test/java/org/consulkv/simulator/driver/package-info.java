/// The simulated counterparts of an agent's drivers: calls, gossip sockets and probes.
@NullMarked
package org.consulkv.simulator.driver;

import org.jspecify.annotations.NullMarked;
