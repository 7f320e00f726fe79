/// The health of keys, computed from their bindings and the checks that these name.
@NullMarked
package org.consulkv.state.health;

import org.jspecify.annotations.NullMarked;
