/// Shows and finalizes an upgrade from any agent.
@NullMarked
package org.consulkv.runtime.upgrade;

import org.jspecify.annotations.NullMarked;
