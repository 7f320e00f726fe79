/// Configuration of health checking: the agent's settings for checks, health thresholds and the
/// removal brake.
@NullMarked
package org.consulkv.config.health;

import org.jspecify.annotations.NullMarked;
