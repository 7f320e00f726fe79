/// Configuration entries: the fields and rules of each kind, their operations and replication.
@NullMarked
package org.consulkv.mesh.configentry;

import org.jspecify.annotations.NullMarked;
