/// Tests of the commands for configuration entries.
@NullMarked
package org.consulkv.cli.configentry;

import org.jspecify.annotations.NullMarked;
