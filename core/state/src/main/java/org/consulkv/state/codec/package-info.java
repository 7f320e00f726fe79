/// Binary encoding of commands, rows and snapshots.
@NullMarked
package org.consulkv.state.codec;

import org.jspecify.annotations.NullMarked;
