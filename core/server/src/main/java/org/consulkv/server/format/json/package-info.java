/// Reads and writes JSON as Consul does. Start with [org.consulkv.server.format.json.JsonMapping].
@NullMarked
package org.consulkv.server.format.json;

import org.jspecify.annotations.NullMarked;
