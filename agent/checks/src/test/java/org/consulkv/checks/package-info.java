/// Tests of health checks: definitions, schedules in virtual time, and probes of real servers and
/// processes.
@NullMarked
package org.consulkv.checks;

import org.jspecify.annotations.NullMarked;
