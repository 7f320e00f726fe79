/// Anti-entropy: keeps the catalog equal to the agent's local services and checks.
@NullMarked
package org.consulkv.agent.sync;

import org.jspecify.annotations.NullMarked;
