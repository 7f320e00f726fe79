/// Tests of the commands for nodes and services.
@NullMarked
package org.consulkv.cli.doctor;

import org.jspecify.annotations.NullMarked;
