/// Runs operations for front ends that have a token's secret and no HTTP request: the calls between
/// agents, and the agent's own tasks.
@NullMarked
package org.consulkv.server.engine.gateway;

import org.jspecify.annotations.NullMarked;
