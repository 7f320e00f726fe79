/// Writes keys as the files of a directory, in place or all at once.
@NullMarked
package org.consulkv.directory;

import org.jspecify.annotations.NullMarked;
