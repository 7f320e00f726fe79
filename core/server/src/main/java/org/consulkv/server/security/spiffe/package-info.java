/// The identities in the certificates of services and of client agents. The TLS between agents must
/// recognize them, whichever authority has issued them.
@NullMarked
package org.consulkv.server.security.spiffe;

import org.jspecify.annotations.NullMarked;
