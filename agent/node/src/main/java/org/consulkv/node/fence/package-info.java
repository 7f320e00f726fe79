/// Fencing tokens, which keep a delayed write of an agent from undoing a later one (ADR 0619).
@NullMarked
package org.consulkv.node.fence;

import org.jspecify.annotations.NullMarked;
