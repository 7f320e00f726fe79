/// Transactions.
@NullMarked
package org.consulkv.server.txn;

import org.jspecify.annotations.NullMarked;
