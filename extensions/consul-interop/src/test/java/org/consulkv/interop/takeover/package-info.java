/// Tests of the replacement of the servers of Consul.
@NullMarked
package org.consulkv.interop.takeover;

import org.jspecify.annotations.NullMarked;
