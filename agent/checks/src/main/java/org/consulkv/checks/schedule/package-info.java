/// Decides when a health check runs and which results count: intervals, timeouts, TTLs, aliases,
/// thresholds and grace periods.
@NullMarked
package org.consulkv.checks.schedule;

import org.jspecify.annotations.NullMarked;
