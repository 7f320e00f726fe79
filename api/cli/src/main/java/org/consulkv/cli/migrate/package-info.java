/// `consul migrate`.
@NullMarked
package org.consulkv.cli.migrate;

import org.jspecify.annotations.NullMarked;
