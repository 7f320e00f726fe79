/// Operating the servers: their members, their health, snapshots and migration.
@NullMarked
package org.consulkv.server.cluster;

import org.jspecify.annotations.NullMarked;
