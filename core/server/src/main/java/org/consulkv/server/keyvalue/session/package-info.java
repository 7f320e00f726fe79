/// The operations on sessions and their JSON. The leader creates, renews and expires sessions.
@NullMarked
package org.consulkv.server.keyvalue.session;

import org.jspecify.annotations.NullMarked;
