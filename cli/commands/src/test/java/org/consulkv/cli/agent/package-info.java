/// Tests of the commands for one agent.
@NullMarked
package org.consulkv.cli.agent;

import org.jspecify.annotations.NullMarked;
