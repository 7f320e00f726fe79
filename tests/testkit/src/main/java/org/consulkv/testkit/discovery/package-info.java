/// Judges lookups by the contract of discovery, and the activity log by lookups. The fault suite
/// and the simulator supply the observations.
@NullMarked
package org.consulkv.testkit.discovery;

import org.jspecify.annotations.NullMarked;
