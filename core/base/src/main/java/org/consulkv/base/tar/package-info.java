/// Tar archives.
@NullMarked
package org.consulkv.base.tar;

import org.jspecify.annotations.NullMarked;
