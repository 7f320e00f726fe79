/// Failures that an agent cannot write, and reports to the leader through gossip (ADR 0970).
@NullMarked
package org.consulkv.server.discovery.unwritten;

import org.jspecify.annotations.NullMarked;
