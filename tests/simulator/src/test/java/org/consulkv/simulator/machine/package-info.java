/// The world below the product: virtual time, hosts, processes and the network between them.
@NullMarked
package org.consulkv.simulator.machine;

import org.jspecify.annotations.NullMarked;
