/// Tests of the replacement of the servers of Consul.
@NullMarked
package org.consulkv.node.takeover;

import org.jspecify.annotations.NullMarked;
