/// The certificate authority for services.
@NullMarked
package org.consulkv.state.connect;

import org.jspecify.annotations.NullMarked;
