@NullMarked
package org.consulkv.base.release;

import org.jspecify.annotations.NullMarked;
