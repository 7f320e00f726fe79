@NullMarked
package org.consulkv.base.process;

import org.jspecify.annotations.NullMarked;
