/// The catalog: nodes, services and checks. `cascade` applies its commands.
@NullMarked
package org.consulkv.state.catalog;

import org.jspecify.annotations.NullMarked;
