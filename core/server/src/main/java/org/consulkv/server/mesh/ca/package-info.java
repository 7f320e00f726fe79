/// The certificate authority for services: its configuration, roots and signatures.
@NullMarked
package org.consulkv.server.mesh.ca;

import org.jspecify.annotations.NullMarked;
