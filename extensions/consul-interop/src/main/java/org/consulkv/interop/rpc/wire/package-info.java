/// Converts between the MessagePack of Consul's agents and the JSON of the API, by a table of
/// shapes.
@NullMarked
package org.consulkv.interop.rpc.wire;

import org.jspecify.annotations.NullMarked;
