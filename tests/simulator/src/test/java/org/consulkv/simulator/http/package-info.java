/// HTTP between callers and agents, from the dispatcher on: no bytes are parsed.
@NullMarked
package org.consulkv.simulator.http;

import org.jspecify.annotations.NullMarked;
