/// Tests of the commands that migrate from Consul.
@NullMarked
package org.consulkv.cli.migrate;

import org.jspecify.annotations.NullMarked;
