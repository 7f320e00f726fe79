/// The certificate authority for services: its configuration, roots and signatures.
@NullMarked
package org.consulkv.mesh.ca;

import org.jspecify.annotations.NullMarked;
