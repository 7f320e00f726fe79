/// Runs a program as a registered instance, and gives it its configuration.
@NullMarked
package org.consulkv.supervisor;

import org.jspecify.annotations.NullMarked;
