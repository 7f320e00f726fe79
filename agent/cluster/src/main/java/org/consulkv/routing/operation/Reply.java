package org.consulkv.routing.operation;

import org.consulkv.server.engine.view.Provenance;
import org.jspecify.annotations.Nullable;

/// The result of a remote operation.
///
/// @param value null only for an action without a result
/// @param index that of a read's result; 0 for an action
/// @param filtered whether the token may not read a part of a read's result
/// @param bytes the length of the reply; 0 if the operation has run on this agent
public record Reply<R extends @Nullable Object>(
    R value, long index, boolean filtered, Provenance provenance, int bytes) {}
