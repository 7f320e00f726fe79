/// The status of the replication of access control to secondary datacenters.
@NullMarked
package org.consulkv.server.security.replication;

import org.jspecify.annotations.NullMarked;
