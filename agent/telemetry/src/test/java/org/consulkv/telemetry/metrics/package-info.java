@NullMarked
package org.consulkv.telemetry.metrics;

import org.jspecify.annotations.NullMarked;
