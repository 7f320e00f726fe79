/// Free ports, waiting for conditions and timeouts, for tests with real threads and agents.
@NullMarked
package org.consulkv.testkit.machine;

import org.jspecify.annotations.NullMarked;
