/// The state version as agents and operators see it, and the finalization of an upgrade.
@NullMarked
package org.consulkv.server.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
