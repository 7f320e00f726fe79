/// Access control, the keys that encrypt gossip, and the audit log.
@NullMarked
package org.consulkv.http.security;

import org.jspecify.annotations.NullMarked;
