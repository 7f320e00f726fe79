/// Configuration entries: the fields and rules of each kind, and writes.
@NullMarked
package org.consulkv.server.configentry;

import org.jspecify.annotations.NullMarked;
