/// Assembles the capabilities: the list of all tables, the codec and the dispatcher of all
/// commands, and the state machine of the log.
@NullMarked
package org.consulkv.state.store;

import org.jspecify.annotations.NullMarked;
