/// Creates and signs X.509 certificates.
@NullMarked
package org.consulkv.pki;

import org.jspecify.annotations.NullMarked;
