/// The history of keys: an undo log of the key-value table (ADR 0281).
@NullMarked
package org.consulkv.state.history;

import org.jspecify.annotations.NullMarked;
