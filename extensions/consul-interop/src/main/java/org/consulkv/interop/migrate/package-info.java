/// `consul migrate`.
@NullMarked
package org.consulkv.interop.migrate;

import org.jspecify.annotations.NullMarked;
