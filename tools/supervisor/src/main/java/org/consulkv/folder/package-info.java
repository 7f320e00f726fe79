/// Reads, follows and writes a folder of keys as a whole.
@NullMarked
package org.consulkv.folder;

import org.jspecify.annotations.NullMarked;
