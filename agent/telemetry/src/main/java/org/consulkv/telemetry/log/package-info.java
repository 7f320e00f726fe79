/// The agent's log: Consul's text and JSON lines, files with rotation, and live streams.
@NullMarked
package org.consulkv.telemetry.log;

import org.jspecify.annotations.NullMarked;
