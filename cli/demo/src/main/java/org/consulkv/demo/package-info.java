/// A cluster of real processes on this machine, in which users can cause failures.
///
/// [Supervisor] starts the processes that [Topology] lists. [ControlPort] accepts `kill` and
/// `restart`, so that the supervisor remains the parent of every process and can stop them all.
/// [DemoCluster] carries them out while [Traffic] measures the effect. [DemoInstance] is the
/// service.
@NullMarked
package org.consulkv.demo;

import org.jspecify.annotations.NullMarked;
