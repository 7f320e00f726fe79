/// `consul health`.
@NullMarked
package org.consulkv.cli.health;

import org.jspecify.annotations.NullMarked;
