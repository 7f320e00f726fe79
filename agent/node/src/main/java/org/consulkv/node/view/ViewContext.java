package org.consulkv.node.view;

import java.util.concurrent.Executor;
import org.consulkv.node.cache.CacheCounters;
import org.consulkv.node.cache.CacheLimits;
import org.consulkv.node.metrics.Metrics.Counter;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;

/// The parts of an agent that all its views use.
///
/// @param workers decode and apply changes
/// @param limits of the memory of all views, and of the rate at which each is fetched
/// @param resets counts the views that were replaced by those of another timeline
/// @param receivedBytes counts the answers of servers
public record ViewContext(
    Servers servers,
    Clock clock,
    Timers timers,
    RandomSource random,
    Executor workers,
    CacheLimits limits,
    CacheCounters counters,
    Counter resets,
    Counter receivedBytes) {}
