/// The name, release and commit of the product.
@NullMarked
package org.consulkv.base.release;

import org.jspecify.annotations.NullMarked;
