/// Base classes of commands, the flags that all of them share, their help, and the exit statuses.
@NullMarked
package org.consulkv.cli.command;

import org.jspecify.annotations.NullMarked;
