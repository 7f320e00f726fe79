/// Tests of the commands for nodes and services.
@NullMarked
package org.consulkv.cli.health;

import org.jspecify.annotations.NullMarked;
