/// The settings that a reload may change.
@NullMarked
package org.consulkv.runtime.reload;

import org.jspecify.annotations.NullMarked;
