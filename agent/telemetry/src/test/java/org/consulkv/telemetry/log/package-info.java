@NullMarked
package org.consulkv.telemetry.log;

import org.jspecify.annotations.NullMarked;
