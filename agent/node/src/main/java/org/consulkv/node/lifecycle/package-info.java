/// The environment of an agent: data directory, node id, PID file, server port, signals and
/// systemd.
@NullMarked
package org.consulkv.node.lifecycle;

import org.jspecify.annotations.NullMarked;
