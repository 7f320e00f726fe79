/// Converts the state from and to the snapshot format of HashiCorp Consul.
@NullMarked
package org.consulkv.server.cluster.migration;

import org.jspecify.annotations.NullMarked;
