/// Queues and threads that callers share.
@NullMarked
package org.consulkv.limits.turns;

import org.jspecify.annotations.NullMarked;
