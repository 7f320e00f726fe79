/// Transactions.
@NullMarked
package org.consulkv.server.keyvalue.txn;

import org.jspecify.annotations.NullMarked;
