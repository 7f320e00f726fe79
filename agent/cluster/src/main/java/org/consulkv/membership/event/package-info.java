/// User events: short messages to the nodes of the datacenter.
@NullMarked
package org.consulkv.membership.event;

import org.jspecify.annotations.NullMarked;
