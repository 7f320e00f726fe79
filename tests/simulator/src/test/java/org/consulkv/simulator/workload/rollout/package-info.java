/// The real reader and guard of a configuration rollout, with modelled programs and disks.
@NullMarked
package org.consulkv.simulator.workload.rollout;

import org.jspecify.annotations.NullMarked;
