/// Counters, samples and gauges under Consul's names.
@NullMarked
package org.consulkv.telemetry.metrics;

import org.jspecify.annotations.NullMarked;
