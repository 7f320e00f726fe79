@NullMarked
package org.consulkv.runtime;

import org.jspecify.annotations.NullMarked;
