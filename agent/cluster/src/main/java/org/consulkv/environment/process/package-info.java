/// The process of an agent: its dependencies, PID file, server port, signals, systemd, and failures
/// of background tasks.
@NullMarked
package org.consulkv.environment.process;

import org.jspecify.annotations.NullMarked;
