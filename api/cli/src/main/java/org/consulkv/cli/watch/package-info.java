/// `consul watch`, and the watches of an agent's configuration.
@NullMarked
package org.consulkv.cli.watch;

import org.jspecify.annotations.NullMarked;
