/// Prepared queries in other datacenters.
@NullMarked
package org.consulkv.node.query;

import org.jspecify.annotations.NullMarked;
