@NullMarked
package org.consulkv.base.collection;

import org.jspecify.annotations.NullMarked;
