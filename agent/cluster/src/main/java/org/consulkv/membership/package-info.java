/// Members and servers as the other modules see them, without the types of gossip.
@NullMarked
package org.consulkv.membership;

import org.jspecify.annotations.NullMarked;
