/// The endpoints for operating a cluster: its servers and leader, snapshots, user events, and the
/// findings of `consul doctor`.
@NullMarked
package org.consulkv.http.cluster;

import org.jspecify.annotations.NullMarked;
