/// Decides when the client agents of HashiCorp Consul may use this server in place of Consul's.
@NullMarked
package org.consulkv.interop.takeover;

import org.jspecify.annotations.NullMarked;
