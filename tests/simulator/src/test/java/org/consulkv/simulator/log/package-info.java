/// A model of the replicated log that runs on one thread, in virtual time. [LogGroup] starts the
/// servers, and [Consensus] says what the model does and what it leaves out.
@NullMarked
package org.consulkv.simulator.log;

import org.jspecify.annotations.NullMarked;
