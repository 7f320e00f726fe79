@NullMarked
package org.consulkv.routing.router;

import org.jspecify.annotations.NullMarked;
