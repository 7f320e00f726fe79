/// The interface between the schedule of a health check and the code that probes its target. The
/// subpackages implement it, with one prober for each type of check.
@NullMarked
package org.consulkv.checks.probe;

import org.jspecify.annotations.NullMarked;
