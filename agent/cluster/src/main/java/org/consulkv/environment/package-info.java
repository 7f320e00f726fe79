/// The failure to start an agent, the rollback of such a start, and the version of the program.
@NullMarked
package org.consulkv.environment;

import org.jspecify.annotations.NullMarked;
