/// The `consul` command line. [org.consulkv.cli.CommandTable] lists all commands.
@NullMarked
package org.consulkv.cli;

import org.jspecify.annotations.NullMarked;
