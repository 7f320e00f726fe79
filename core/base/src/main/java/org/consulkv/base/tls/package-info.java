/// The rules by which every listener and client verifies certificates (ADR 0558).
@NullMarked
package org.consulkv.base.tls;

import org.jspecify.annotations.NullMarked;
