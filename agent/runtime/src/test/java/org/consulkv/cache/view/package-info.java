@NullMarked
package org.consulkv.cache.view;

import org.jspecify.annotations.NullMarked;
