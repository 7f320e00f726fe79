/// A small JSON parser and writer, whose layout, escapes and errors are those of Go's
/// `encoding/json`. With `jackson-core`, `kv get` takes a third longer (ADR 0410).
@NullMarked
package org.consulkv.protocol.json;

import org.jspecify.annotations.NullMarked;
