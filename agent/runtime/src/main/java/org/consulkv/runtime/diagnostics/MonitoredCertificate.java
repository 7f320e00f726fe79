package org.consulkv.runtime.diagnostics;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.telemetry.metrics.GaugeMetric;

/// A certificate of an extension. The agent reports its expiry in a gauge and in the log.
///
/// @param purpose its name in the report of `consul doctor`
/// @param expiry empty while there is no such certificate; must not block
/// @param renewed whether the agents renew it. If not, `consul doctor` examines it too.
public record MonitoredCertificate(
    String purpose, GaugeMetric gauge, Supplier<Optional<Instant>> expiry, boolean renewed) {}
