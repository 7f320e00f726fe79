/// Follows data of the cluster, and passes each change to a handler.
@NullMarked
package org.consulkv.watch;

import org.jspecify.annotations.NullMarked;
