/// The certificate authority for services: its configuration, roots and signatures.
@NullMarked
package org.consulkv.server.connect;

import org.jspecify.annotations.NullMarked;
