/// Creates and signs X.509 certificates.
///
/// Bouncy Castle only encodes them, for which the JDK has no public API. Keys and signatures come
/// from the JDK, except in the handshakes of commands ([org.consulkv.pki.P256Provider]).
@NullMarked
package org.consulkv.pki;

import org.jspecify.annotations.NullMarked;
