/// Reads and writes JSON as Consul does. Start with [org.consulkv.server.json.JsonMapping].
@NullMarked
package org.consulkv.server.json;

import org.jspecify.annotations.NullMarked;
