@NullMarked
package org.consulkv.membership.pool;

import org.jspecify.annotations.NullMarked;
