/// Concurrent clients that record all responses and check them afterwards.
@NullMarked
package org.consulkv.faults.workload;

import org.jspecify.annotations.NullMarked;
