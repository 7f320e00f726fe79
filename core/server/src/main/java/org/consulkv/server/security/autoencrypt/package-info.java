/// The built-in certificate authority.
@NullMarked
package org.consulkv.server.security.autoencrypt;

import org.jspecify.annotations.NullMarked;
