/// Tests of the commands for configuration entries.
@NullMarked
package org.consulkv.mesh.cli;

import org.jspecify.annotations.NullMarked;
