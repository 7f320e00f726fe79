/// Hash functions of the JDK.
@NullMarked
package org.consulkv.base.digest;

import org.jspecify.annotations.NullMarked;
