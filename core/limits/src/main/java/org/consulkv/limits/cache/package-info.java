/// The cache that all components use.
@NullMarked
package org.consulkv.limits.cache;

import org.jspecify.annotations.NullMarked;
