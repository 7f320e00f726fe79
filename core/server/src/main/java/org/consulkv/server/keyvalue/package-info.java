/// The key-value store: keys, their checks, transactions, and the sessions that lock keys.
@NullMarked
package org.consulkv.server.keyvalue;

import org.jspecify.annotations.NullMarked;
