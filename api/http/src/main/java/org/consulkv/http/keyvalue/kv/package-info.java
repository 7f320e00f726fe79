/// `/v1/kv`.
@NullMarked
package org.consulkv.http.keyvalue.kv;

import org.jspecify.annotations.NullMarked;
