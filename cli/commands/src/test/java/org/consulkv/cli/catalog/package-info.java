/// Tests of the commands for nodes and services.
@NullMarked
package org.consulkv.cli.catalog;

import org.jspecify.annotations.NullMarked;
