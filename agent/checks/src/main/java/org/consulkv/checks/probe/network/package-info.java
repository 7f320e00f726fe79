/// Connections to the targets of health checks (name resolution, TLS, proxies), and the TCP and UDP
/// probers. All network probes share one event loop, because a thread for each check takes several
/// times the CPU. Each probe opens its own connection, as in Consul, to show whether a new client
/// can connect.
@NullMarked
package org.consulkv.checks.probe.network;

import org.jspecify.annotations.NullMarked;
