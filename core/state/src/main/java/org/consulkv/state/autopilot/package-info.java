/// Autopilot's configuration, as operators set it.
@NullMarked
package org.consulkv.state.autopilot;

import org.jspecify.annotations.NullMarked;
