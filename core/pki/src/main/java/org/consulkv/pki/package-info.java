/// Creates and signs X.509 certificates.
///
/// Bouncy Castle only encodes them, for which the JDK has no public API. It is not registered as a
/// security provider: keys and signatures come from the JDK.
@NullMarked
package org.consulkv.pki;

import org.jspecify.annotations.NullMarked;
