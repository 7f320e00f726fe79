@NullMarked
package org.consulkv.routing.retry;

import org.jspecify.annotations.NullMarked;
