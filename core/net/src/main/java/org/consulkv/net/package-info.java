/// Hosts, addresses and proxies of outgoing connections, for agents and for clients.
@NullMarked
package org.consulkv.net;

import org.jspecify.annotations.NullMarked;
