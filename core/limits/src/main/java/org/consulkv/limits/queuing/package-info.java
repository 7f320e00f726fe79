/// Fair queuing: the queues and threads that callers share.
@NullMarked
package org.consulkv.limits.queuing;

import org.jspecify.annotations.NullMarked;
