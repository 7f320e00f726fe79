/// `consul secure`.
@NullMarked
package org.consulkv.cli.secure;

import org.jspecify.annotations.NullMarked;
