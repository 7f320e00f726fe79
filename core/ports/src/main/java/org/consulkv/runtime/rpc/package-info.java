/// Interfaces for calls between agents.
@NullMarked
package org.consulkv.runtime.rpc;

import org.jspecify.annotations.NullMarked;
