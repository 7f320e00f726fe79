/// The load generator. It uses one thread and raw sockets, so that most of the processor time on a
/// small machine is left to the server. It does not use classes of the project and can measure any
/// program with Consul's API.
@NullMarked
package org.consulkv.benchmarks.load;

import org.jspecify.annotations.NullMarked;
