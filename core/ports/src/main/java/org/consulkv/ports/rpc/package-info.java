/// Interfaces for calls between agents.
@NullMarked
package org.consulkv.ports.rpc;

import org.jspecify.annotations.NullMarked;
