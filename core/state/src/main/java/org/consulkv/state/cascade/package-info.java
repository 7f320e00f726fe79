/// Applies the commands on the catalog and on sessions. They belong together because removals
/// cascade: from a node to its services, checks and coordinates, from a check to its sessions, and
/// from a session to its locks and prepared queries.
@NullMarked
package org.consulkv.state.cascade;

import org.jspecify.annotations.NullMarked;
