/// Reconciles the catalog with the members of the pool.
@NullMarked
package org.consulkv.server.discovery.membership;

import org.jspecify.annotations.NullMarked;
