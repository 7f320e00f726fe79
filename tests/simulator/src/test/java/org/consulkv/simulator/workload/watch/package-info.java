/// Workloads that watch keys, services and the activity log, also with tokens that are revoked.
@NullMarked
package org.consulkv.simulator.workload.watch;

import org.jspecify.annotations.NullMarked;
