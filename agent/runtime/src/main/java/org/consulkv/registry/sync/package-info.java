/// Anti-entropy: keeps the catalog equal to the agent's local services and checks.
@NullMarked
package org.consulkv.registry.sync;

import org.jspecify.annotations.NullMarked;
