/// The endpoints of the key-value store: keys, transactions, and the sessions that lock keys.
@NullMarked
package org.consulkv.http.keyvalue;

import org.jspecify.annotations.NullMarked;
