/// The health checks that the leader runs, so that they depend on no particular agent: the own
/// checks of keys, and those of agentless instances. Both are a
/// [org.consulkv.server.discovery.checks.CheckSource] for the same timers and probes.
@NullMarked
package org.consulkv.server.discovery.checks;

import org.jspecify.annotations.NullMarked;
