/// Prepared queries in other datacenters.
@NullMarked
package org.consulkv.agent.query;

import org.jspecify.annotations.NullMarked;
