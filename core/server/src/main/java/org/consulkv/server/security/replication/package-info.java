/// The operations with which secondary datacenters replicate access control from the primary one.
@NullMarked
package org.consulkv.server.security.replication;

import org.jspecify.annotations.NullMarked;
