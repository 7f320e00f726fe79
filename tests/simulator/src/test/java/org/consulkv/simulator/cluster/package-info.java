/// Servers and client agents, assembled by the production code on simulated hosts.
@NullMarked
package org.consulkv.simulator.cluster;

import org.jspecify.annotations.NullMarked;
