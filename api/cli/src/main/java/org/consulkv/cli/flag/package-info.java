/// Flags with the syntax of Go's `flag` package, and the help texts that are generated from them.
@NullMarked
package org.consulkv.cli.flag;

import org.jspecify.annotations.NullMarked;
