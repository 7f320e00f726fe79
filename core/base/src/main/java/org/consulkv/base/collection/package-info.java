/// Hash tables that stay fast if a user chooses keys with equal hash codes.
@NullMarked
package org.consulkv.base.collection;

import org.jspecify.annotations.NullMarked;
