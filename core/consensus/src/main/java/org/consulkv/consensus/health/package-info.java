/// Detects degraded servers (ADR 0610). [HealthMonitor] measures this server and compares it with
/// the others. [DegradationDetector] derives its condition, and [StepDownPolicy] decides whether a
/// leader ends its term.
@NullMarked
package org.consulkv.consensus.health;

import org.jspecify.annotations.NullMarked;
