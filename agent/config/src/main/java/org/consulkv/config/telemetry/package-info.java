/// Configuration of the log and of metrics.
@NullMarked
package org.consulkv.config.telemetry;

import org.jspecify.annotations.NullMarked;
