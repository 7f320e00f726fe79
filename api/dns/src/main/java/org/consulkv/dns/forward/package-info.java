/// Forwards questions to other agents: from client agents to servers, and to other datacenters.
@NullMarked
package org.consulkv.dns.forward;

import org.jspecify.annotations.NullMarked;
