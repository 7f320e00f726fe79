/// Test support for the command line: a runner for commands, and a fake agent.
@NullMarked
package org.consulkv.cli;

import org.jspecify.annotations.NullMarked;
