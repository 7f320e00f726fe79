/// `/v1/operator`.
@NullMarked
package org.consulkv.http.cluster.operator;

import org.jspecify.annotations.NullMarked;
