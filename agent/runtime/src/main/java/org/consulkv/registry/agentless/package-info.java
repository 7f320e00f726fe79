/// An agent's part in agentless registration: the calls to the servers, and the removal of local
/// copies that an agentless instance has replaced.
@NullMarked
package org.consulkv.registry.agentless;

import org.jspecify.annotations.NullMarked;
