@NullMarked
package org.consulkv.environment.process;

import org.jspecify.annotations.NullMarked;
