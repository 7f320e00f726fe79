/// Reads and writes JSON as Consul does.
@NullMarked
package org.consulkv.server.json;

import org.jspecify.annotations.NullMarked;
