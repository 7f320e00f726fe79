/// Forwards requests to the leader, to another server or to another datacenter, and answers
/// requests that other agents forward. Clients see no difference.
@NullMarked
package org.consulkv.http.forward;

import org.jspecify.annotations.NullMarked;
