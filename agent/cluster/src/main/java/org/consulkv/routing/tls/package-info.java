/// Certificates and private keys from PEM files.
@NullMarked
package org.consulkv.routing.tls;

import org.jspecify.annotations.NullMarked;
