/// Arithmetic with durations.
@NullMarked
package org.consulkv.base.time;

import org.jspecify.annotations.NullMarked;
