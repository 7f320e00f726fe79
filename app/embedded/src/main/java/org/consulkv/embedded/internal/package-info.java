/// The entry point for `consul-kv-junit`. It is not a part of the API, and any release may change
/// it.
@NullMarked
package org.consulkv.embedded.internal;

import org.jspecify.annotations.NullMarked;
