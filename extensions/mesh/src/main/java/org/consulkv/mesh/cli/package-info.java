/// The commands `consul config`, `consul connect ca` and `consul intention`.
@NullMarked
package org.consulkv.mesh.cli;

import org.jspecify.annotations.NullMarked;
