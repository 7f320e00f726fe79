/// Services and keys that are down because they were removed while failing (ADR 0930).
@NullMarked
package org.consulkv.state.outage;

import org.jspecify.annotations.NullMarked;
