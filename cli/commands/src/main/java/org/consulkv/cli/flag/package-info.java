/// Flags with the syntax of Go's `flag` package.
@NullMarked
package org.consulkv.cli.flag;

import org.jspecify.annotations.NullMarked;
