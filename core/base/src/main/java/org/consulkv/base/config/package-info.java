/// The declarations of the agent's configuration keys and flags, for the agent and the command
/// line.
@NullMarked
package org.consulkv.base.config;

import org.jspecify.annotations.NullMarked;
