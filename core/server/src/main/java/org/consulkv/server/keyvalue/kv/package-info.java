/// The operations on keys and their JSON, lock delays, and the leader's work on expiry, history and
/// tombstones.
@NullMarked
package org.consulkv.server.keyvalue.kv;

import org.jspecify.annotations.NullMarked;
