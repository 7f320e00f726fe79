/// The servers of the Raft group as this one sees them: their ids and roles, whether they belong to
/// its cluster, and their health.
///
/// [PeerReports] exchanges a [PeerHealth] with each of them. Such [PeerCalls] bypass Ratis, so they
/// are answered while its threads wait for the disk.
@NullMarked
package org.consulkv.consensus.peer;

import org.jspecify.annotations.NullMarked;
