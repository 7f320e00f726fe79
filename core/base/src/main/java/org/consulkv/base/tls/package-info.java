/// The rules by which every listener and client verifies certificates.
@NullMarked
package org.consulkv.base.tls;

import org.jspecify.annotations.NullMarked;
