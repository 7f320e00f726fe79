/// Certificates and private keys from PEM files.
@NullMarked
package org.consulkv.node.tls;

import org.jspecify.annotations.NullMarked;
