/// The functions of a server on top of the state and the log: reads of each consistency mode,
/// writes, blocking queries and the leader's tasks.
@NullMarked
package org.consulkv.server;

import org.jspecify.annotations.NullMarked;
