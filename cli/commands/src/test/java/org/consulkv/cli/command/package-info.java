/// Tests of the flags that all commands share.
@NullMarked
package org.consulkv.cli.command;

import org.jspecify.annotations.NullMarked;
