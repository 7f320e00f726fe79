/// `/v1/snapshot`.
@NullMarked
package org.consulkv.http.cluster.snapshot;

import org.jspecify.annotations.NullMarked;
