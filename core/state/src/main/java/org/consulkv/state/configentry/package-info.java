/// Configuration entries: defaults of services and proxies, routing, gateways, intentions.
@NullMarked
package org.consulkv.state.configentry;

import org.jspecify.annotations.NullMarked;
