/// `/v1/status`.
@NullMarked
package org.consulkv.http.cluster.status;

import org.jspecify.annotations.NullMarked;
