/// The services and checks of this agent: in memory, on disk, and their differences from the
/// catalog.
@NullMarked
package org.consulkv.registry.local;

import org.jspecify.annotations.NullMarked;
