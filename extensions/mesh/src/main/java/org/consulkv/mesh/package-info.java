/// The extension for the service mesh: certificates for services, intentions, the kinds of
/// configuration entries, and discovery chains. This package plugs them into an agent and the
/// command line. Their tables and log commands are in `state.connect` and `state.configentry`.
@NullMarked
package org.consulkv.mesh;

import org.jspecify.annotations.NullMarked;
