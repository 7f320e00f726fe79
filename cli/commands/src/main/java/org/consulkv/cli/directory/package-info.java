/// Reads and writes a directory as names and values, for `consul kv sync`.
@NullMarked
package org.consulkv.cli.directory;

import org.jspecify.annotations.NullMarked;
