/// Reads configuration files into settings, merges them, and gives the sections typed access to the
/// values, with the defaults of `keys.txt`.
@NullMarked
package org.consulkv.config.source;

import org.jspecify.annotations.NullMarked;
