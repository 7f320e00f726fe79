/// The transport of the Java client: the choice of the agent, and the connections to each.
@NullMarked
package org.consulkv.protocol.agents;

import org.jspecify.annotations.NullMarked;
