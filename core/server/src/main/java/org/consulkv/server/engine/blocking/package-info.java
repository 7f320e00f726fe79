/// Blocking queries: they wait without a thread until something that they read changes.
@NullMarked
package org.consulkv.server.engine.blocking;

import org.jspecify.annotations.NullMarked;
