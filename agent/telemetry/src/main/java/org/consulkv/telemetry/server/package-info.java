/// Measures the log, the state and the calls of a server under Consul's metric names.
@NullMarked
package org.consulkv.telemetry.server;

import org.jspecify.annotations.NullMarked;
