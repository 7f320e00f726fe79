/// `/v1/config`: configuration entries.
@NullMarked
package org.consulkv.http.configentry;

import org.jspecify.annotations.NullMarked;
