package org.consulkv.server.engine.gateway;

import org.consulkv.server.engine.load.AdmissionControl;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.load.TokenLimiter;

/// The limits and counters of a server, in which each request has a [Charge].
///
/// Threading: thread-safe.
public record CallerMeter(
    RequestLimit requests, CallerLoad load, TokenLimiter limiter, AdmissionControl admission) {}
