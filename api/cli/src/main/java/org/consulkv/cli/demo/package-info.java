/// `consul demo`: a cluster of real processes on this machine, in which users can cause failures.
///
/// [Demo] starts the processes that [Topology] lists, and supervises them until it is interrupted.
/// [DemoFault] sends `kill` and `restart` to that supervisor, so that it remains the parent of
/// every process and can stop them all. [DemoCluster] carries them out while [Traffic] measures the
/// effect. [DemoServe] is the service.
@NullMarked
package org.consulkv.cli.demo;

import org.jspecify.annotations.NullMarked;
