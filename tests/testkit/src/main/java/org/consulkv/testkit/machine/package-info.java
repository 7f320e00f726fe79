/// Free ports and waiting for conditions, for tests with real agents.
@NullMarked
package org.consulkv.testkit.machine;

import org.jspecify.annotations.NullMarked;
