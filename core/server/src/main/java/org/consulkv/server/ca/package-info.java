/// The built-in certificate authority.
@NullMarked
package org.consulkv.server.ca;

import org.jspecify.annotations.NullMarked;
