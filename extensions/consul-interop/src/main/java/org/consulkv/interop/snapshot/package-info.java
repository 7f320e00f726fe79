/// Converts the state from and to the snapshot format of HashiCorp Consul.
@NullMarked
package org.consulkv.interop.snapshot;

import org.jspecify.annotations.NullMarked;
