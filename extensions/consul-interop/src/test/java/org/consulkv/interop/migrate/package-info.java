/// Tests of the commands that migrate from Consul.
@NullMarked
package org.consulkv.interop.migrate;

import org.jspecify.annotations.NullMarked;
