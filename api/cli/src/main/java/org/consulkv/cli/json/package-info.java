/// A small JSON parser and writer. It loads only a few classes, so that commands start fast, and
/// its errors have the wording of Go's `encoding/json`.
@NullMarked
package org.consulkv.cli.json;

import org.jspecify.annotations.NullMarked;
