/// Immutable bytes.
@NullMarked
package org.consulkv.base.binary;

import org.jspecify.annotations.NullMarked;
