/// Creates, renews and expires sessions on the leader.
@NullMarked
package org.consulkv.server.session;

import org.jspecify.annotations.NullMarked;
