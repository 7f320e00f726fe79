/// Clusters of servers on separate hosts, and the faults that are injected into them.
@NullMarked
package org.consulkv.faults.cluster;

import org.jspecify.annotations.NullMarked;
