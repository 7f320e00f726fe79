/// Prepared queries in other datacenters.
@NullMarked
package org.consulkv.routing.query;

import org.jspecify.annotations.NullMarked;
