/// Reads and writes JSON as Consul does.
@NullMarked
package org.consulkv.http.json;

import org.jspecify.annotations.NullMarked;
