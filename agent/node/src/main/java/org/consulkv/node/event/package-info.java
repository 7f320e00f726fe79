/// User events: short messages to the nodes of the datacenter.
@NullMarked
package org.consulkv.node.event;

import org.jspecify.annotations.NullMarked;
