@NullMarked
package org.consulkv.routing.operation;

import org.jspecify.annotations.NullMarked;
