/// The environment of an agent, and the failure to start in it: data directory, node id, PID file,
/// server port, signals, systemd and the version of the program.
@NullMarked
package org.consulkv.node.lifecycle;

import org.jspecify.annotations.NullMarked;
