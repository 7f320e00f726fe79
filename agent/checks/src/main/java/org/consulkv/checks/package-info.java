/// Health checks: their definitions, their schedule, and one prober for each type.
///
/// All network probes share one event loop, because a thread for each check takes several times the
/// CPU. Each probe opens its own connection, as in Consul, to show whether a new client can
/// connect.
@NullMarked
package org.consulkv.checks;

import org.jspecify.annotations.NullMarked;
