/// Shows and finalizes an upgrade from any agent, also while servers run the previous release.
@NullMarked
package org.consulkv.runtime.upgrade;

import org.jspecify.annotations.NullMarked;
