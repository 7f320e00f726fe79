package org.consulkv.server.engine.gateway;

import org.consulkv.server.engine.log.Freshness;
import org.jspecify.annotations.Nullable;

/// The result of an operation.
///
/// @param freshness the guarantee with which a query was answered; `CURRENT` for a write
public record Answered<R extends @Nullable Object>(R value, Freshness freshness) {}
