/// Fencing tokens, which keep a delayed write of an agent from undoing a later one (ADR 0619).
@NullMarked
package org.consulkv.server.discovery.fence;

import org.jspecify.annotations.NullMarked;
