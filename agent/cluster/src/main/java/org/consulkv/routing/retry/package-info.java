/// Takes a request to an agent that can answer it, and repeats it while none can.
@NullMarked
package org.consulkv.routing.retry;

import org.jspecify.annotations.NullMarked;
