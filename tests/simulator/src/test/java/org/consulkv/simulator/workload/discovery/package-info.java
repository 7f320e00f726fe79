/// Workloads that register services, keys and nodes, and judge what lookups list.
@NullMarked
package org.consulkv.simulator.workload.discovery;

import org.jspecify.annotations.NullMarked;
