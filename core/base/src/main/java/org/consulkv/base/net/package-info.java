/// The addresses of outgoing connections.
@NullMarked
package org.consulkv.base.net;

import org.jspecify.annotations.NullMarked;
