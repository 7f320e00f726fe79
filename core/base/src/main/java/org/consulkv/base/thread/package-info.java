/// Starts platform threads where the system limits their number.
@NullMarked
package org.consulkv.base.thread;

import org.jspecify.annotations.NullMarked;
