/// Reads, follows and writes keys, and whole folders of them.
@NullMarked
package org.consulkv.folder;

import org.jspecify.annotations.NullMarked;
