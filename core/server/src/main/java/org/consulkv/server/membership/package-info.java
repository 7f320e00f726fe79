/// Reconciles the catalog with the members of the pool.
@NullMarked
package org.consulkv.server.membership;

import org.jspecify.annotations.NullMarked;
