/// Sessions, which own locks. `cascade` applies their commands.
@NullMarked
package org.consulkv.state.session;

import org.jspecify.annotations.NullMarked;
