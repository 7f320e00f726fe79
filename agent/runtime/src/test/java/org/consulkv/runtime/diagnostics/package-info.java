@NullMarked
package org.consulkv.runtime.diagnostics;

import org.jspecify.annotations.NullMarked;
