/// API clients that distinguish successful, failed and unknown outcomes.
@NullMarked
package org.consulkv.faults.kv;

import org.jspecify.annotations.NullMarked;
