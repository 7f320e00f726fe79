/// The checks that keys bring with them: their assignment to agents, their results, and their
/// timers.
@NullMarked
package org.consulkv.server.keyvalue.keycheck;

import org.jspecify.annotations.NullMarked;
