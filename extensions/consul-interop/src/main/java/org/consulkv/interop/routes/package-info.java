/// The HTTP routes with which `consul migrate` copies the state and switches the agents of Consul.
@NullMarked
package org.consulkv.interop.routes;

import org.jspecify.annotations.NullMarked;
