/// The database under the replicated state: tables over persistent radix trees, read through
/// snapshots and changed by transactions. Each capability has a package with its tables and
/// commands, and `store` assembles them. All are pure: no clock, randomness, IO or threads.
@NullMarked
package org.consulkv.state;

import org.jspecify.annotations.NullMarked;
