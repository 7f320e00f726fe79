/// Runs and stops the programs of commands, and ties health checks to the life of a command.
@NullMarked
package org.consulkv.cli.process;

import org.jspecify.annotations.NullMarked;
