/// `/v1/txn`.
@NullMarked
package org.consulkv.http.keyvalue.txn;

import org.jspecify.annotations.NullMarked;
