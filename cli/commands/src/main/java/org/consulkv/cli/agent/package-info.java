/// Commands for one agent, such as `consul agent`, `join`, `leave` and `members`.
@NullMarked
package org.consulkv.cli.agent;

import org.jspecify.annotations.NullMarked;
