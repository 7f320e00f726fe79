/// Finds registrations that contradict each other: several programs with one service ID, and one
/// instance that is registered several times.
@NullMarked
package org.consulkv.server.discovery.conflict;

import org.jspecify.annotations.NullMarked;
