/// The built-in certificate authority.
@NullMarked
package org.consulkv.state.ca;

import org.jspecify.annotations.NullMarked;
